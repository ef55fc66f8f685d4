using System.Globalization;

namespace Vivim.Protocol.Errors;

/// <summary>
/// The values that a program needs to act on a refusal: the metadata of google.rpc.ErrorInfo.
/// <see cref="ErrorReason.MetadataKeys"/> says which of them a reason has. The others are null.
/// </summary>
public sealed record ErrorMetadata
{
    /// <summary>No values.</summary>
    public static readonly ErrorMetadata None = new();

    /// <summary>The id of the node's chain.</summary>
    public string? ChainId { get; init; }

    /// <summary>The last height that the node has committed.</summary>
    public ulong? Height { get; init; }

    /// <summary>The first height that the node still keeps.</summary>
    public ulong? OldestHeight { get; init; }

    /// <summary>The first height that could include the refused transaction.</summary>
    public ulong? RetryHeight { get; init; }

    /// <summary>The sender's first nonce that no committed transaction has used.</summary>
    public ulong? NextNonce { get; init; }

    /// <summary>The sender's first nonce that no committed or pending transaction has used.</summary>
    public ulong? NextFreeNonce { get; init; }

    /// <summary>The limit that the request has met, counted in <see cref="Unit"/>.</summary>
    public ulong? Limit { get; init; }

    /// <summary>What the limit counts, such as "bytes".</summary>
    public string? Unit { get; init; }

    /// <summary>The id of the post to name instead.</summary>
    public string? Post { get; init; }

    /// <summary>A limit and its unit.</summary>
    public static ErrorMetadata OfLimit(long limit, string unit) => new() { Limit = (ulong)limit, Unit = unit };

    /// <summary>Reads the map that callers receive. Ignores unknown keys, and numbers that it cannot read.</summary>
    public static ErrorMetadata FromMap(IReadOnlyDictionary<string, string> map)
    {
        return new()
        {
            ChainId = map.GetValueOrDefault("chainId"),
            Height = Number("height"),
            OldestHeight = Number("oldestHeight"),
            RetryHeight = Number("retryHeight"),
            NextNonce = Number("nextNonce"),
            NextFreeNonce = Number("nextFreeNonce"),
            Limit = Number("limit"),
            Unit = map.GetValueOrDefault("unit"),
            Post = map.GetValueOrDefault("post"),
        };

        ulong? Number(string key) => ulong.TryParse(map.GetValueOrDefault(key), NumberStyles.None, null, out var number) ? number : null;
    }

    /// <summary>The values that are set, as callers receive them. Numbers are decimal.</summary>
    public Dictionary<string, string> ToMap()
    {
        (string Key, object? Value)[] all =
        [
            ("chainId", ChainId), ("height", Height), ("oldestHeight", OldestHeight), ("retryHeight", RetryHeight),
            ("nextNonce", NextNonce), ("nextFreeNonce", NextFreeNonce), ("limit", Limit), ("unit", Unit), ("post", Post),
        ];
        return all.Where(entry => entry.Value is not null).ToDictionary(entry => entry.Key, entry => $"{entry.Value}");
    }
}
