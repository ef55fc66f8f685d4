using Vivim.Protocol;

namespace Vivim.Gateway.Clustering;

/// <summary>
/// A program's version, and the range of cluster protocols that it speaks. A protocol covers all that members exchange:
/// actor messages, shard regions, journal events and the meaning of rows (docs/internals/extending.md).
/// </summary>
internal sealed record NodeRelease(string Version, int OldestProtocol, int NewestProtocol)
{
    public static NodeRelease Current { get; } = new(ProgramVersion.Full, OldestProtocol: 1, NewestProtocol: 1);

    /// <summary>Stands for the releases that record nothing about themselves.</summary>
    public static NodeRelease Unrecorded { get; } = new("0.1", 0, 0);

    public bool CanJoin(NodeRelease other) => OldestProtocol <= other.NewestProtocol && other.OldestProtocol <= NewestProtocol;

    public override string ToString() => OldestProtocol == NewestProtocol
        ? $"{Version} with cluster protocol {NewestProtocol}"
        : $"{Version} with cluster protocols {OldestProtocol} to {NewestProtocol}";
}
