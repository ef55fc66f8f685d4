using System.Collections.Immutable;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Proofs;

namespace Vivim.Client;

/// <summary>
/// Verifies a mined chain's headers from its genesis. It remembers every thousandth checkpoint and the last one, so
/// each header is downloaded about once. Safe for concurrent use.
/// </summary>
/// <param name="read">Gets the headers from one height to another, inclusive.</param>
/// <param name="file">Keeps the checkpoints between runs, or null.</param>
internal sealed class HeaderChain(
    WorkRules rules,
    Func<ulong, ulong, CancellationToken, IAsyncEnumerable<BlockHeader>> read,
    CheckpointFile? file,
    TimeProvider clock)
{
    /// <summary>The heights from one remembered checkpoint to the next.</summary>
    public const ulong Spacing = 1_000;

    /// <summary>False times ease a forger's target. A client's clock may be further off than a node's.</summary>
    private static readonly TimeSpan MaxDrift = TimeSpan.FromHours(2);

    private readonly Lock gate = new();
    private ImmutableList<Checkpoint> spaced = [rules.Genesis, .. file?.Read() ?? []];
    private Checkpoint? last;

    /// <summary>Returns the verified checkpoint of a final height.</summary>
    /// <exception cref="ProofException">A header is invalid, or differs from one that was verified before.</exception>
    public async Task<Checkpoint> ReachAsync(ulong height, CancellationToken cancellationToken)
    {
        var (reached, above) = FindNeighbours(height);
        if (reached.Height == height) return reached;

        // Below the last checkpoint, the walk goes on to the next known one. Otherwise a node could show another branch.
        var wanted = reached;
        var known = spaced.Count;
        try
        {
            var headers = read(reached.Height + 1, above?.Height ?? height, cancellationToken);
            await foreach (var header in headers.ConfigureAwait(false))
            {
                if (header.Parent != reached.BlockId && reached.Height > 0) throw Diverged(reached);
                if (!rules.TryExtend(reached, header, out var next, out var problem)) throw new ProofException(problem);
                ValidateTime(header);
                reached = next;
                if (reached.Height == height) wanted = reached;
                if (above is null) Remember(reached);
            }
        }
        finally
        {
            if (spaced.Count > known) file?.Write(spaced.Skip(1));
        }

        return above is null || reached == above ? wanted : throw Diverged(above);
    }

    private void ValidateTime(BlockHeader header)
    {
        if (header.TimeMs <= (clock.GetUtcNow() + MaxDrift).ToUnixTimeMilliseconds()) return;
        throw new ProofException(
            $"the header of height {header.Height} is more than {MaxDrift.TotalHours} hours ahead: check this device's clock");
    }

    private (Checkpoint Below, Checkpoint? Above) FindNeighbours(ulong height)
    {
        lock (gate)
        {
            var newest = last ?? spaced[^1];
            if (height >= newest.Height) return (newest, null);
            var index = (int)(height / Spacing);
            return (spaced[index], index + 1 < spaced.Count ? spaced[index + 1] : newest);
        }
    }

    private void Remember(Checkpoint checkpoint)
    {
        lock (gate)
        {
            if (checkpoint.Height != (last ?? spaced[^1]).Height + 1) return;
            last = checkpoint;
            if (checkpoint.Height % Spacing == 0) spaced = spaced.Add(checkpoint);
        }
    }

    private ProofException Diverged(Checkpoint known) => new(
        $"the node's chain lacks block {known.BlockId} of height {known.Height}, which this client has verified: "
        + "ask another node. If the operators have adopted another branch, "
        + (file is null ? "connect again" : $"delete {file.Path}"));
}
