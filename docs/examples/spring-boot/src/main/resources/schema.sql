create table if not exists payments (
    id bigint primary key,
    payer varchar(64) not null,
    payee varchar(64) not null,
    cents bigint not null,
    fee bigint not null
);
