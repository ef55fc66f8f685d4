using Akka.Actor;
using Vivim.Actors.Parts;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Ledger;
using Vivim.Chain.Recovery;
using Vivim.Chain.Stores;
using Vivim.Chain.Sync;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Networks;

namespace Vivim.Chain.Hosting;

/// <summary>The shell of a <see cref="RecoveryCore"/>: it catches up, carries queries and reports, and writes the rows.</summary>
internal sealed class SignerRecovery(
    PartContext node, ChainSettings settings, ChainStores stores, ChainActors actors, Action<string> tell)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Longer than the longest pause between a follower's dials.</summary>
    private static readonly TimeSpan FollowerWait = TimeSpan.FromSeconds(18);

    private readonly Lock gate = new();
    private readonly List<PublicKey> own = [.. stores.Network.Validators.Values.Select(key => key.PublicKey)];
    private string? lastReason;

    /// <summary>Returns when every key has a row with which it can sign.</summary>
    /// <exception cref="StartException">The recovery is refused, and no row has changed.</exception>
    public async Task Run(RecoveryOptions options, CancellationToken cancellation)
    {
        if (stores.Network.Genesis.Work is not null)
        {
            foreach (var key in own.Except(stores.Signers.Keys())) stores.Signers.Create(key, SignerRow.Initial);
            tell("The keys of a mined chain sign no blocks, so their rows are made without a risk. Start the node.");
            return;
        }

        var startMs = node.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var core = new RecoveryCore([.. stores.Network.Validators.Values], options, actors.Tip, startMs, Ed25519Scheme.Instance);
        Listen(core);
        await ReachTip(cancellation);
        RequireOtherValidators(options.Excluded);

        // A row that is ahead may come to fit while blocks arrive, and is then better than any new one.
        while (!await AreRowsUsable(options, cancellation))
        {
            switch (await Tick(core, cancellation))
            {
                case RecoveryStep.Ask ask:
                    Announce(ask.Reason);
                    actors.Signers.Queries.Send(PeerId.Outsiders, ask.Query);
                    await Task.Delay(ValidatorCore.TickInterval, node.Clock, cancellation);
                    break;
                case RecoveryStep.Refuse refusal:
                    throw new StartException(refusal.Reason);
                case RecoveryStep.Warn warning:
                    TellRisks(warning.Risks);
                    throw new StartException("no signer row was written: to go on, run this again with --accept-risk");
                case RecoveryStep.Write write:
                    MarkIfLeading(options);
                    await Write(write, cancellation);
                    return;
            }
        }

        MarkIfLeading(options);
        CloseDecidedRows();
        tell("Every signer row fits the chain: there is nothing to recover on this node.");
        if (!options.AcceptsRisk) tell("If the rows may be an older copy, replace them: run this again with --accept-risk.");
    }

    private void MarkIfLeading(RecoveryOptions options)
    {
        var mark = node.Folder.PathOf(ChainFiles.Recovered);
        if (!options.AcceptsRisk || !actors.Tip.Validators.HasQuorumAmong(own) || File.Exists(mark)) return;
        DurableFile.Create(mark, [], OperatorFolder.Readable);
    }

    /// <summary>A recovery on a node without the last block may have signed votes that contradict its certificate.</summary>
    private void CloseDecidedRows()
    {
        foreach (var key in own)
        {
            var row = stores.Signers.Require(key);
            if (node.Cluster.IsAlone || row.IsClosed || row.Height > actors.Tip.Height) continue;
            stores.Signers.Record(key, SignerRow.ClosedAt(row.Height) with { Version = row.Version + 1 });
        }
    }

    private void Listen(RecoveryCore core)
    {
        var foreign = actors.Foreign;
        foreign.Listen(_ => Task.CompletedTask);
        node.System.ActorOf(Props.Create(() => new SpeakerBeat(foreign)), "speaker-beat");
        actors.Signers.Reports.Listen((peer, report) =>
        {
            if (!foreign.ListSpeakers(report.Validator).Contains(peer)) return;
            lock (gate) core.Receive(report);
        });
    }

    private async Task ReachTip(CancellationToken cancellation)
    {
        if (node.Peers.Outsiders is not { } link) return;
        Announce($"catching up from height {actors.Tip.Height}");

        // No validator vouches for the tip then, and only a follower can have the blocks since the backup.
        if (actors.Tip.Validators.HasQuorumAmong(own)) await Task.Delay(FollowerWait, node.Clock, cancellation);
        await new CatchUp(node.System, actors, hasPeers: true).Wait(_ => { }, cancellation);
        tell($"This node is at height {actors.Tip.Height}. Peers reached: {link.Peers.Count}.");
    }

    private void RequireOtherValidators(IEnumerable<PublicKey> named)
    {
        if (named.Except(actors.Tip.Validators.Keys.Except(own)).ToList() is [var unknown, ..])
        {
            throw new StartException(
                $"--without-validator names {Did.OfKey(unknown)}, which is not another operator's validator");
        }
    }

    private async Task<RecoveryStep> Tick(RecoveryCore core, CancellationToken cancellation)
    {
        if (own.SelectMany(actors.Foreign.ListSpeakers).ToList() is [var peer, ..])
        {
            return RecoveryCore.RefuseAsInUse($"the peer {peer} speaks for it");
        }

        var progress = await actors.Sync.Ask<SyncProgress>(new ReadSyncProgress(), AskTimeout, cancellation);
        var tip = actors.Tip;
        lock (gate) return core.Tick(tip, isBehind: progress.NetworkHeight > tip.Height);
    }

    private async Task<bool> AreRowsUsable(RecoveryOptions options, CancellationToken cancellation)
    {
        var tip = actors.Tip;

        // A row of the open height may need a block from a lost journal. Only other validators can replace that.
        var highest = tip.Validators.HasQuorumAmong(own) ? tip.Height : tip.Height + 1;
        foreach (var key in own)
        {
            if (stores.Signers.Load(key) is not { } row) return false;

            // The chain cannot show that a row lacks votes of the open height, so the operator may distrust it.
            if (options.AcceptsRisk && !row.IsClosed) return false;

            // A cluster recovers on each node in turn, and the longest of their chains counts.
            if (row.Height > highest && (node.Cluster.IsAlone || !row.IsClosed)) return false;
            var isStale = await actors.Ledger.Read(
                ledger => ledger.LastSignedBy(key, row.Height, settings.SignerCheckHeights) is not null, cancellation);
            if (isStale) return false;
        }

        return true;
    }

    private async Task Write(RecoveryStep.Write write, CancellationToken cancellation)
    {
        if (write.Risks is not null) TellRisks(write.Risks);
        var making = new BlockMakerSettings(actors.Ledger, ActorRefs.Nobody, settings.ReapDeadline);
        foreach (var (key, row) in write.Rows)
        {
            var maker = node.System.ActorOf(Props.Create(() => new BlockMaker(key, making)));
            await maker.Ask<BlocksFound>(new ForgetBlocks(), AskTimeout, cancellation);
            if (write.Locked is { } block) await maker.Ask<BlockKept>(new KeepBlock(key, block), AskTimeout, cancellation);

            if (stores.Signers.Load(key) is { } old) stores.Signers.Record(key, row with { Version = old.Version + 1 });
            else stores.Signers.Create(key, row);
            tell($"The validator {Did.OfKey(key)} signs again from height {write.Height}.");
        }

        tell(node.Cluster.IsAlone
            ? "Start the node."
            : "Run this on each of the cluster's other nodes, whose chain may be longer. Then start the nodes.");
    }

    private void TellRisks(string risks)
    {
        tell(risks);
        var signed = own.Max(key => stores.Signers.Load(key)?.Height ?? 0);
        if (signed > actors.Tip.Height + 1) tell($"- The present signer row shows that block {signed - 1} has existed.");
    }

    private void Announce(string reason)
    {
        if (reason != lastReason) tell($"{char.ToUpperInvariant(reason[0])}{reason[1..]} ...");
        lastReason = reason;
    }
}
