-- The account of each holder in each asset, with its last line. A balance includes the money in escrow.
create table if not exists accounts (
    account varchar(64) not null,
    asset varchar(65) not null,
    line bigint not null,
    payment bigint not null,
    balance bigint not null,
    primary key (account, asset)
);

-- The cents are negative if the account has paid.
create table if not exists statement_lines (
    account varchar(64) not null,
    asset varchar(65) not null,
    line bigint not null,
    payment bigint not null,
    paid_at timestamp(6) with time zone not null,
    kind varchar(16) not null,
    payer varchar(64) not null,
    payee varchar(64) not null,
    cents bigint not null,
    reference varchar(140) not null,
    balance bigint not null,
    primary key (account, asset, line)
);
