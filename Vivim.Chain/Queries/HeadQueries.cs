using System.Runtime.CompilerServices;
using Akka.Actor;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Branches;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Queries;

/// <summary>A new head or a new final block.</summary>
/// <param name="Reorg">Set if the last head that the watcher got is no longer on the chain.</param>
public readonly record struct HeadMove(Checkpoint Head, ulong FinalHeight, Reorg? Reorg);

/// <summary>A head that has left the chain, and its last ancestor that has not.</summary>
public readonly record struct Reorg(Checkpoint From, Checkpoint Common);

/// <summary>
/// The blocks of a mined chain that are not final yet, its headers, and the operator's choice in a conflict.
/// </summary>
/// <param name="branches">Takes <see cref="ResolveConflict"/>.</param>
/// <param name="scans">The turns of long reads.</param>
public sealed class HeadQueries(HeadSignal heads, IActorRef branches, IChainReader chain, CallerTurns scans)
{
    /// <summary>A shorter prefix of a rival's id could be a typing error that matches.</summary>
    private const int MinPrefixLength = 8;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The best branch now.</summary>
    public BranchView View => heads.Current;

    /// <summary>The checkpoint of a final block or of the genesis, or null.</summary>
    public Checkpoint? FindFinal(ulong height) => BranchServer.FindFinal(View.Mined.Rules, height, chain);

    /// <summary>Consecutive final headers. There are none beyond the last final block.</summary>
    public async Task<IReadOnlyList<BlockHeader>> ListHeaders(
        string caller, ulong from, int limit, CancellationToken cancellation)
    {
        using var turn = await scans.Next(caller, cancellation);
        return [.. chain.ReadHeaders(from, chain.Heights().Newest).Take(limit)];
    }

    /// <summary>
    /// The present head, and then every move. A slow watcher gets several moves as one, so nothing queues up.
    /// </summary>
    public async IAsyncEnumerable<HeadMove> Watch([EnumeratorCancellation] CancellationToken cancellation)
    {
        IReadOnlyList<Checkpoint> told = [];
        while (true)
        {
            // Only checkpoints outlast the step, so a watcher that does not read holds no block.
            var move = TakeMove(ref told, out var next, cancellation);
            yield return move;
            await next;
        }
    }

    /// <summary>Goes on with this node's branch, and never follows the other.</summary>
    /// <exception cref="CallRefusedException">NO_CONFLICT.</exception>
    public Task<BranchChoices> Keep(string by, CancellationToken cancellation) =>
        Resolve(new ResolveConflict(choices => choices.Keep(), by), cancellation);

    /// <summary>Chooses the other branch. The node then stops, and rebuilds its chain at the next start.</summary>
    /// <param name="rivalId">The first digits of the other branch's head, so that the choice fits the conflict.</param>
    /// <exception cref="CallRefusedException">NO_CONFLICT, INVALID_ARGUMENT.</exception>
    public Task<BranchChoices> Adopt(string rivalId, string by, CancellationToken cancellation)
    {
        if (View.Choices.Adopt() is { Conflict: { } conflict } && !IsRival(conflict, rivalId))
        {
            throw ErrorReason.InvalidArgument.Because(
                $"the other branch's head is {conflict.Rival.BlockId}: give at least {MinPrefixLength} digits of that id");
        }

        return Resolve(
            new ResolveConflict(choices => IsRival(choices.Conflict, rivalId) ? choices.Adopt() : null, by), cancellation);
    }

    private static bool IsRival(FinalityConflict? conflict, string prefix) =>
        prefix.Length >= MinPrefixLength
        && conflict?.Rival.BlockId.ToString().StartsWith(prefix, StringComparison.OrdinalIgnoreCase) == true;

    private async Task<BranchChoices> Resolve(ResolveConflict request, CancellationToken cancellation) =>
        (await branches.Ask<ConflictResolved>(request, ResolveTimeout, cancellation)).Choices
        ?? throw ErrorReason.NoConflict.Because();

    /// <param name="told">The branch that the watcher knows, from a final block up to its head.</param>
    private HeadMove TakeMove(ref IReadOnlyList<Checkpoint> told, out Task next, CancellationToken cancellation)
    {
        var view = heads.Current;
        Reorg? reorg = null;
        if (told.Count > 0 && !IsOnChain(told[^1]))
        {
            reorg = new Reorg(told[^1], Invariant.Present(told.LastOrDefault(IsOnChain), "a final block stays on the chain"));
        }

        told = [view.Mined.Checkpoint, .. view.Blocks.Select(block => block.Checkpoint)];
        next = heads.WaitForMove(view, cancellation);
        return new HeadMove(view.Head, view.Tip.Height, reorg);

        bool IsOnChain(Checkpoint block) => view.FindCheckpoint(block.Height, chain)?.BlockId == block.BlockId;
    }
}
