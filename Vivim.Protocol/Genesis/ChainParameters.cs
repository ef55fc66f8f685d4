using System.Text.Json.Serialization;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Genesis;

/// <summary>The limits every validator must agree on; part of the genesis and of the state.</summary>
public sealed record ChainParameters
{
    /// <summary>The milliseconds of a slot; at least 250. Unless blocks come on demand, also their interval while there is work.</summary>
    public uint BlockIntervalMs { get; init; } = 1_000;

    /// <summary>Milliseconds from one block to the next while there is no work.</summary>
    public uint EmptyBlockIntervalMs { get; init; } = 30_000;

    /// <summary>
    /// The maximum size of a block's encoded transactions. Every validator must receive and judge them within a round's timeouts.
    /// </summary>
    public uint MaxBlockBytes { get; init; } = 2 << 20;

    /// <summary>The maximum number of transactions in a block.</summary>
    public uint MaxBlockTransactions { get; init; } = 20_000;

    /// <summary>The maximum size of a transaction's body.</summary>
    public uint MaxTransactionBytes { get; init; } = 4_096;

    /// <summary>The maximum number of included actions per sender and quota window. Failed actions count too.</summary>
    public uint QuotaActions { get; init; } = 2_000;

    /// <summary>The length of a quota window in slots. Windows start at multiples of this length.</summary>
    public uint QuotaWindowHeights { get; init; } = 100;

    /// <summary>The maximum number of registrations per quota window on the whole chain.</summary>
    public uint MaxRegistrations { get; init; } = 10_000;

    /// <summary>How far beyond the committed nonce a pool accepts transactions.</summary>
    public uint MaxNonceAhead { get; init; } = 1_024;

    /// <summary>How many heights, and how many slots, ahead a transaction may expire.</summary>
    public uint MaxExpiryAhead { get; init; } = 10_000;

    /// <summary>How many slots after a vote its validator can still be punished for it.</summary>
    public uint MaxEvidenceAge { get; init; } = 100_000;

    /// <summary>
    /// The zero bits of work that a window's first registrations need, from rules-version 2 on. 0 makes registrations free.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public uint RegistrationWorkBits { get; init; }

    /// <summary>Returns null if every value is valid, otherwise a message that names the invalid value.</summary>
    public string? Problem() =>
        BlockIntervalMs is < 250 or > 600_000 ? "blockIntervalMs must be 250 to 600000"
        : EmptyBlockIntervalMs < BlockIntervalMs ? "emptyBlockIntervalMs must be at least blockIntervalMs"
        : MaxBlockBytes is < 65_536 or > Blocks.Block.MaxTransactionsSize
            ? $"maxBlockBytes must be 65536 to {Blocks.Block.MaxTransactionsSize}"
        : MaxBlockTransactions is 0 or > 100_000 ? "maxBlockTransactions must be 1 to 100000"
        : MaxTransactionBytes is < 512 or > Transactions.TransactionEnvelope.MaxBodySize
            ? $"maxTransactionBytes must be 512 to {Transactions.TransactionEnvelope.MaxBodySize}"
        : QuotaActions == 0 ? "quotaActions must be at least 1"
        : QuotaWindowHeights == 0 ? "quotaWindowHeights must be at least 1"
        : MaxRegistrations == 0 ? "maxRegistrations must be at least 1"
        : MaxNonceAhead == 0 ? "maxNonceAhead must be at least 1"
        : MaxExpiryAhead == 0 ? "maxExpiryAhead must be at least 1"
        : MaxEvidenceAge == 0 ? "maxEvidenceAge must be at least 1"
        : RegistrationWorkBits > 32 ? "registrationWorkBits must be 0 to 32"
        : null;

    /// <summary>Uses the format of rules-version 1 if registrations are free, so that an activation rewrites nothing.</summary>
    public void Encode(CanonicalWriter writer)
    {
        writer.U32(BlockIntervalMs).U32(EmptyBlockIntervalMs).U32(MaxBlockBytes).U32(MaxBlockTransactions).U32(MaxTransactionBytes)
            .U32(QuotaActions).U32(QuotaWindowHeights).U32(MaxRegistrations).U32(MaxNonceAhead).U32(MaxExpiryAhead).U32(MaxEvidenceAge);
        if (RegistrationWorkBits > 0) writer.U32(RegistrationWorkBits);
    }

    /// <summary>Reads the parameters, which must be the last item in the input.</summary>
    /// <exception cref="MalformedException">The input is truncated.</exception>
    public static ChainParameters Decode(ref CanonicalReader reader) => new()
    {
        BlockIntervalMs = reader.U32(),
        EmptyBlockIntervalMs = reader.U32(),
        MaxBlockBytes = reader.U32(),
        MaxBlockTransactions = reader.U32(),
        MaxTransactionBytes = reader.U32(),
        QuotaActions = reader.U32(),
        QuotaWindowHeights = reader.U32(),
        MaxRegistrations = reader.U32(),
        MaxNonceAhead = reader.U32(),
        MaxExpiryAhead = reader.U32(),
        MaxEvidenceAge = reader.U32(),
        RegistrationWorkBits =
            reader.Remaining == 0 ? 0 : reader.U32() is > 0 and var bits ? bits : throw new MalformedException("a price of 0 is left out"),
    };
}
