CREATE TABLE "notifications" (
	"id" serial PRIMARY KEY NOT NULL,
	"customer" text NOT NULL,
	"topic" text NOT NULL
);
--> statement-breakpoint
CREATE TABLE "revenue" (
	"customer" text NOT NULL,
	"currency" text NOT NULL,
	"total" bigint NOT NULL,
	CONSTRAINT "revenue_customer_currency_pk" PRIMARY KEY("customer","currency")
);
--> statement-breakpoint
CREATE TABLE "subscriptions" (
	"id" text PRIMARY KEY NOT NULL,
	"customer" text NOT NULL,
	"status" text NOT NULL
);
