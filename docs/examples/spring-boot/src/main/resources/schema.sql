create table if not exists payments (
    id bigint primary key,
    owner varchar(64) not null,
    shop varchar(64) not null,
    cents bigint not null,
    fee bigint not null
);
