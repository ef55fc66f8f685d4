using System.Text.Json.Serialization;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Genesis;

/// <summary>A validator of the genesis: its did:key and its voting power.</summary>
public sealed record GenesisValidator(string Key, ulong Power);

/// <summary>
/// The JSON file that a chain starts from: its chain id, rules, validators and parameters. A client needs to trust nothing else. The
/// <see cref="Hash"/> covers the content rather than the JSON text, and is the parent of block 1.
/// </summary>
public sealed record GenesisFile
{
    /// <summary>The Tendermint engine.</summary>
    public const string BftEngine = "bft";

    /// <summary>Proof of Work. The validators make no blocks then, and only vote on proposals, by their stake.</summary>
    public const string WorkEngine = "work";

    /// <summary>Voting power given by the genesis and changed by the authorities.</summary>
    public const string ProofOfAuthority = "proof-of-authority";

    /// <summary>Voting power by bonded tokens. Each validator of the genesis gets its first stake from the treasury.</summary>
    public const string ProofOfStake = "proof-of-stake";

    /// <summary>The authorities choose the validators, and each one's conduct gives its voting power.</summary>
    public const string Reputation = "reputation";

    /// <summary>
    /// Precedes the tokens in what is hashed. As a u32 its first bytes exceed every registrationWorkBits, which is optional too.
    /// </summary>
    internal const string TokensLabel = "tokens";

    /// <summary>Describes a valid chain id, for use in messages.</summary>
    public static readonly string ChainIdForm = ChosenName.FormOf(Transaction.MaxChainIdLength);

    /// <summary>The maximum size of a genesis file, in bytes.</summary>
    public const int MaxSize = 1 << 20;

    /// <summary>The chain's name, which every signature covers. See <see cref="IsChainId"/> for its form.</summary>
    public required string ChainId { get; init; }

    /// <summary>Milliseconds since 1970 (UTC); the first block is later.</summary>
    public required long Time { get; init; }

    /// <summary>The rules of height 1 (docs/spec/rules.md).</summary>
    public required uint RulesVersion { get; init; }

    /// <summary>The consensus engine: <see cref="BftEngine"/> or <see cref="WorkEngine"/>.</summary>
    public string Engine { get; init; } = BftEngine;

    /// <summary>How validators get their power at first. All but <see cref="ProofOfAuthority"/> need tokens.</summary>
    public string VotingPower { get; init; } = ProofOfAuthority;

    /// <summary>1 to 1,024 validators with different keys. Their order does not change the hash.</summary>
    public required IReadOnlyList<GenesisValidator> Validators { get; init; }

    /// <summary>The chain's limits. A parameter that the JSON leaves out has its default.</summary>
    public ChainParameters Parameters { get; init; } = new();

    /// <summary>The tokens that the chain begins with, from rules-version 3 on. If null, its validators can allocate later.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TokenAllocation? Tokens { get; init; }

    /// <summary>The parameters of <see cref="WorkEngine"/>. Null with any other engine.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WorkParameters? Work { get; init; }

    /// <summary>The validators of height 1.</summary>
    [JsonIgnore]
    public ValidatorSet ValidatorSet => SetOf(Validators);

    /// <summary>SHA-256 of the canonical encoding: the chain's identity.</summary>
    [JsonIgnore]
    public Hash256 Hash
    {
        get
        {
            var writer = new CanonicalWriter().Text(ChainId).I64(Time).U32(RulesVersion).Text(Engine).Text(VotingPower);
            ValidatorSet.Encode(writer);
            Parameters.Encode(writer);
            Tokens?.Encode(writer.Text(TokensLabel));
            Work?.Encode(writer.Text(WorkEngine));
            return Hash256.Of(writer.Written);
        }
    }

    /// <summary>Whether the text has 1 to 50 ASCII letters, digits, '-', '.' or '_'.</summary>
    public static bool IsChainId(string text) => ChosenName.IsValid(text, Transaction.MaxChainIdLength);

    /// <summary>Returns a genesis' name for <c>authority</c>, <c>stake</c> or <c>reputation</c>, or null.</summary>
    public static string? FindVotingPower(string name) => name.ToLowerInvariant() switch
    {
        "authority" or ProofOfAuthority => ProofOfAuthority,
        "stake" or ProofOfStake => ProofOfStake,
        Reputation => Reputation,
        _ => null,
    };

    /// <summary>The rules for this chain's headers, with the genesis as the first checkpoint.</summary>
    /// <exception cref="InvalidOperationException">The chain is not mined.</exception>
    public WorkRules GetWorkRules() => new(
        ChainId,
        Work ?? throw new InvalidOperationException($"the chain {ChainId} is not mined"),
        new Checkpoint(Height: 0, Hash, Time, EffectiveTimeMs: 0, TotalWork: 0));

    /// <summary>The file's content: indented JSON in UTF-8 with a final line feed (docs/spec/files.md).</summary>
    public byte[] ToJson() => StrictJson.Write(this);

    /// <summary>Reads and checks a genesis.</summary>
    /// <exception cref="InvalidDataException">The input is not a genesis; the message says why.</exception>
    public static GenesisFile FromJson(ReadOnlySpan<byte> json) =>
        StrictJson.Read<GenesisFile>(json, MaxSize, "genesis", Validate);

    /// <summary>Returns null if the validators form a valid set, otherwise a message.</summary>
    internal static string? ProblemOf(IReadOnlyList<GenesisValidator> validators)
    {
        foreach (GenesisValidator? validator in validators)
        {
            if (validator is null) return "a validator is null";
            if (!Did.TryParse(validator.Key, out var did) || did.Method != DidMethod.Key)
                return $"validator '{validator.Key}' is not a did:key";
            if (!did.Key.CanVerify) return $"validator '{validator.Key}' is a key that can sign nothing";
        }

        try
        {
            _ = SetOf(validators);
        }
        catch (ArgumentException e)
        {
            return e.Message;
        }

        return null;
    }

    private static string? Validate(GenesisFile genesis)
    {
        var draft = GenesisDraft.Of(genesis);
        return draft.Problem() ?? ProblemOf(genesis.Validators) ?? draft.ValidateStakes(genesis.Validators);
    }

    private static ValidatorSet SetOf(IEnumerable<GenesisValidator> validators) =>
        new(validators.Select(v => new Validator(Did.Parse(v.Key).Key, v.Power)));
}
