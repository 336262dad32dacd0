CREATE SCHEMA "ledger";
--> statement-breakpoint
CREATE TABLE "ledger"."accounts" (
	"account_id" text PRIMARY KEY NOT NULL,
	"credits" bigint NOT NULL
);
--> statement-breakpoint
CREATE TABLE "ledger"."entries" (
	"account_id" text NOT NULL,
	"entry_id" bigint GENERATED ALWAYS AS IDENTITY (sequence name "ledger"."entries_entry_id_seq" INCREMENT BY 1 MINVALUE 1 MAXVALUE 9223372036854775807 START WITH 1 CACHE 1),
	"at" timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
	"cause" text NOT NULL,
	"change" bigint NOT NULL,
	CONSTRAINT "entries_account_id_entry_id_pk" PRIMARY KEY("account_id","entry_id")
);
--> statement-breakpoint
CREATE TABLE "ledger"."grants" (
	"account_id" text NOT NULL,
	"request_id" text NOT NULL,
	"credits" bigint NOT NULL,
	CONSTRAINT "grants_account_id_request_id_pk" PRIMARY KEY("account_id","request_id")
);
--> statement-breakpoint
CREATE TABLE "ledger"."payments" (
	"payment_id" text PRIMARY KEY NOT NULL,
	"payment" jsonb NOT NULL
);
--> statement-breakpoint
CREATE TABLE "ledger"."receipts" (
	"id" serial PRIMARY KEY NOT NULL,
	"account_id" text NOT NULL,
	"session_id" text NOT NULL,
	"credits" bigint NOT NULL
);
--> statement-breakpoint
CREATE TABLE "ledger"."spends" (
	"account_id" text NOT NULL,
	"request_id" text NOT NULL,
	"credits" bigint NOT NULL,
	CONSTRAINT "spends_account_id_request_id_pk" PRIMARY KEY("account_id","request_id")
);
--> statement-breakpoint
CREATE TABLE "ledger"."subscriptions" (
	"id" text PRIMARY KEY NOT NULL,
	"customer" text NOT NULL,
	"status" text NOT NULL
);
