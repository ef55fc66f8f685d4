using System.Text.Json.Serialization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Mining;

namespace Vivim.Protocol.Genesis;

/// <summary>A genesis without validators. Operators agree to a draft when they sign their entries (docs/guides/network.md).</summary>
public sealed record GenesisDraft
{
    /// <summary>The maximum size of a draft's file, in bytes.</summary>
    public const int MaxSize = 16 << 10;

    /// <summary>The last millisecond of the year 9999.</summary>
    private const long MaxTimeMs = 253_402_300_799_999;

    /// <inheritdoc cref="GenesisFile.ChainId"/>
    public required string ChainId { get; init; }

    /// <inheritdoc cref="GenesisFile.Time"/>
    public required long Time { get; init; }

    /// <inheritdoc cref="GenesisFile.RulesVersion"/>
    public required uint RulesVersion { get; init; }

    /// <inheritdoc cref="GenesisFile.Engine"/>
    public string Engine { get; init; } = GenesisFile.BftEngine;

    /// <inheritdoc cref="GenesisFile.VotingPower"/>
    public string VotingPower { get; init; } = GenesisFile.ProofOfAuthority;

    /// <inheritdoc cref="GenesisFile.Parameters"/>
    public ChainParameters Parameters { get; init; } = new();

    /// <inheritdoc cref="GenesisFile.Tokens"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TokenAllocation? Tokens { get; init; }

    /// <inheritdoc cref="GenesisFile.Work"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WorkParameters? Work { get; init; }

    /// <summary>SHA-256 of the encoding of a genesis, without the validator set.</summary>
    [JsonIgnore]
    public Hash256 Hash
    {
        get
        {
            var writer = new CanonicalWriter().Text(ChainId).I64(Time).U32(RulesVersion).Text(Engine).Text(VotingPower);
            Parameters.Encode(writer);
            Tokens?.Encode(writer.Text(GenesisFile.TokensLabel));
            Work?.Encode(writer.Text(GenesisFile.WorkEngine));
            return Hash256.Of(writer.Written);
        }
    }

    /// <summary>Reads and checks a draft.</summary>
    /// <exception cref="InvalidDataException">The input is not a draft; the message says why.</exception>
    public static GenesisDraft FromJson(ReadOnlySpan<byte> json) =>
        StrictJson.Read<GenesisDraft>(json, MaxSize, "draft", draft => draft.Problem());

    /// <summary>The file's content: indented JSON in UTF-8 with a final line feed (docs/spec/files.md).</summary>
    public byte[] ToJson() => StrictJson.Write(this);

    internal static GenesisDraft Of(GenesisFile genesis) => new()
    {
        ChainId = genesis.ChainId,
        Time = genesis.Time,
        RulesVersion = genesis.RulesVersion,
        Engine = genesis.Engine,
        VotingPower = genesis.VotingPower,
        Parameters = genesis.Parameters,
        Tokens = genesis.Tokens,
        Work = genesis.Work,
    };

    internal GenesisFile With(IEnumerable<GenesisValidator> validators) => new()
    {
        ChainId = ChainId,
        Time = Time,
        RulesVersion = RulesVersion,
        Engine = Engine,
        VotingPower = VotingPower,
        Validators = [.. validators],
        Parameters = Parameters,
        Tokens = Tokens,
        Work = Work,
    };

    /// <summary>Under stake, each unit of a validator's power takes at least minSelfStake from the treasury.</summary>
    internal string? ValidateStakes(IEnumerable<GenesisValidator> validators)
    {
        if (VotingPower != GenesisFile.ProofOfStake || Tokens is null) return null;
        var power = validators.Aggregate(UInt128.Zero, (sum, validator) => sum + validator.Power);
        var stakes = power * Tokens.Parameters.MinSelfStake;
        return stakes <= Tokens.Treasury
            ? null
            : $"the treasury must hold the validators' first stakes, {TokenAmount.Format(stakes)}";
    }

    internal string? Problem()
    {
        if (!GenesisFile.IsChainId(ChainId)) return $"chainId must have {GenesisFile.ChainIdForm}";
        if (ValidateEngine() is { } wrongEngine) return wrongEngine;
        if (VotingPower is not (GenesisFile.ProofOfAuthority or GenesisFile.ProofOfStake or GenesisFile.Reputation))
        {
            return $"votingPower must be '{GenesisFile.ProofOfAuthority}', '{GenesisFile.ProofOfStake}' "
                + $"or '{GenesisFile.Reputation}'";
        }

        if (VotingPower != GenesisFile.ProofOfAuthority && Tokens is null) return $"votingPower '{VotingPower}' needs tokens";
        if (RulesVersion < 2 && Parameters.RegistrationWorkBits > 0) return "registrationWorkBits needs rulesVersion 2";
        if (RulesVersion < 3 && Tokens is not null) return "tokens needs rulesVersion 3";
        if (Tokens is not null && ParameterRegistry.Validate(Tokens) is { } problem) return problem;
        return Time is < 0 or > MaxTimeMs ? $"time must be 0 to {MaxTimeMs} milliseconds since 1970" : Parameters.Problem();
    }

    private string? ValidateEngine()
    {
        const string work = GenesisFile.WorkEngine;
        if (Engine == GenesisFile.BftEngine) return Work is null ? null : $"work needs the engine '{work}'";
        if (Engine != work) return $"engine must be '{GenesisFile.BftEngine}' or '{work}'";
        if (Work is null) return $"the engine '{work}' needs work, with a target";
        if (VotingPower != GenesisFile.ProofOfStake)
        {
            return $"the engine '{work}' needs the votingPower '{GenesisFile.ProofOfStake}'";
        }

        if (Work.Validate() is { } problem) return problem;

        // An expiry counts from the final height, and a new block lies the depth above that.
        var minExpiry = 2 * (Work.FinalityDepth + 1);
        return Parameters.MaxExpiryAhead < minExpiry
            ? $"maxExpiryAhead must be at least {minExpiry} for this work.finalityDepth"
            : null;
    }
}
