using System.Text.Json.Serialization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Protocol.Genesis;

/// <summary>
/// One operator's request to found a network: its validators, their powers and the addresses of its nodes.
/// Each of the validators signs the whole entry, which proves that the operator holds the keys.
/// </summary>
public sealed record GenesisEntry
{
    /// <summary>The maximum size of an entry's file, in bytes.</summary>
    public const int MaxSize = 128 << 10;

    /// <summary>The maximum number of validators in an entry.</summary>
    public const int MaxValidators = 100;

    /// <summary>The maximum number of addresses in an entry.</summary>
    public const int MaxAddresses = 64;

    /// <summary>The maximum length of an operator's name.</summary>
    public const int MaxNameLength = 50;

    /// <summary>The chain id of the draft.</summary>
    public required string ChainId { get; init; }

    /// <summary>The <see cref="GenesisDraft.Hash"/> of the draft, in hexadecimal.</summary>
    public required string DraftHash { get; init; }

    /// <summary>The operator's <see cref="ChosenName"/>. It appears in messages, but not in the genesis.</summary>
    public required string Operator { get; init; }

    /// <summary>The operator's validators, with the powers that it asks for.</summary>
    public required IReadOnlyList<GenesisValidator> Validators { get; init; }

    /// <summary>The multiaddrs of the operator's nodes, in canonical form. Each ends in the node's peer id.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>One signature of each validator, in the order of <see cref="Validators"/>.</summary>
    public required IReadOnlyList<ValidatorSignature> Signatures { get; init; }

    /// <summary>SHA-256 of the bytes that the validators sign. Entries with one hash say the same.</summary>
    [JsonIgnore]
    public Hash256 Hash => Hash256.Of(Frame());

    /// <summary>Makes an entry, and signs it with each key.</summary>
    /// <param name="power">The power of each validator.</param>
    /// <exception cref="InvalidDataException">The arguments make no valid entry; the message says why.</exception>
    public static GenesisEntry Sign(
        GenesisDraft draft, string name, IReadOnlyList<SigningKey> keys, ulong power, IEnumerable<Multiaddr> addresses)
    {
        var entry = new GenesisEntry
        {
            ChainId = draft.ChainId,
            DraftHash = $"{draft.Hash}",
            Operator = name,
            Validators = [.. keys.Select(key => key.PublicKey).Order().Select(key => new GenesisValidator($"{Did.OfKey(key)}", power))],
            Addresses = [.. addresses.Select(address => $"{address}").Distinct()],
            Signatures = [],
        };
        return FromJson((entry with { Signatures = ValidatorSignature.Of(keys, entry.Frame()) }).ToJson());
    }

    /// <summary>Reads an entry and checks its form. <see cref="Ceremony"/> verifies the signatures.</summary>
    /// <exception cref="InvalidDataException">The input is not an entry; the message says why.</exception>
    public static GenesisEntry FromJson(ReadOnlySpan<byte> json) =>
        StrictJson.Read<GenesisEntry>(json, MaxSize, "genesis entry", entry => entry.Problem());

    /// <summary>The file's content: indented JSON in UTF-8 with a final line feed (docs/spec/files.md).</summary>
    public byte[] ToJson() => StrictJson.Write(this);

    internal bool IsSigned()
    {
        var frame = Frame();
        return Signatures.Select(signed => signed.Key).SequenceEqual(Validators.Select(validator => validator.Key))
            && Signatures.All(signed => signed.Covers(frame));
    }

    private static string? ProblemOfAddress(string? address)
    {
        try
        {
            return $"{PeerFile.ParseLine(address ?? "")}" == address ? null : $"the address '{address}' is not in its canonical form";
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    private byte[] Frame()
    {
        var writer = new CanonicalWriter().Hash(Hash256.FromHex(DraftHash)).Text(Operator).U32((uint)Validators.Count);
        foreach (var validator in Validators) writer.Raw(Did.Parse(validator.Key).Key.Bytes).U64(validator.Power);
        writer.U32((uint)Addresses.Count);
        foreach (var address in Addresses) writer.Text(address);
        return SigningDomain.GenesisEntry.Frame(ChainId, writer.Written);
    }

    private string? Problem() =>
        !GenesisFile.IsChainId(ChainId) ? $"chainId must have {GenesisFile.ChainIdForm}"
        : !ValidatorSignature.IsHex(DraftHash, Hash256.Size) ? "draftHash must have 64 hexadecimal digits"
        : !ChosenName.IsValid(Operator, MaxNameLength) ? $"operator must have {ChosenName.FormOf(MaxNameLength)}"
        : Validators.Count is 0 or > MaxValidators ? $"it must have 1 to {MaxValidators} validators"
        : Addresses.Count is 0 or > MaxAddresses ? $"it must have 1 to {MaxAddresses} addresses"
        : GenesisFile.ProblemOf(Validators)
            ?? Addresses.Select(ProblemOfAddress).FirstOrDefault(problem => problem is not null)
            ?? ValidatorSignature.ProblemOf(Signatures);
}
