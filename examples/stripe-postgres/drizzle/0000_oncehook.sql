-- Oncehook schema version 1. Safe to run more than once.
create schema if not exists "oncehook";--> statement-breakpoint

create table if not exists "oncehook".oncehook_versions (
  version integer primary key
);--> statement-breakpoint

create table if not exists "oncehook".oncehook_events (
  key text collate "C" primary key,
  generation bigint not null,
  expires_at timestamptz,
  processed_at timestamptz,
  output text
);--> statement-breakpoint

create index if not exists oncehook_events_expires_at on "oncehook".oncehook_events (expires_at);--> statement-breakpoint

create table if not exists "oncehook".oncehook_names (
  key text collate "C" primary key,
  applied_as text collate "C" not null references "oncehook".oncehook_events on delete cascade
);--> statement-breakpoint

create index if not exists oncehook_names_applied_as on "oncehook".oncehook_names (applied_as);--> statement-breakpoint

create table if not exists "oncehook".oncehook_sequences (
  key text collate "C" primary key,
  sequence numeric(38) not null,
  holder text not null
);--> statement-breakpoint

insert into "oncehook".oncehook_versions values (1) on conflict do nothing;
