using Vivim.Chain.Consensus;
using Vivim.Chain.Recovery;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Simulator.Nodes;

/// <summary>
/// Runs a <see cref="RecoveryCore"/> for an operator who accepts the risk, and who tries again after a refusal.
/// </summary>
internal sealed class RecoveryShell(World world, Node node)
{
    private List<PublicKey> excluded = [];
    private RecoveryCore? core;
    private bool isStopped;

    public void Start() => Tick();

    public void Stop() => isStopped = true;

    public void Hear(SignerReport report) => core?.Receive(report);

    private void Tick()
    {
        if (isStopped) return;

        // The operator knows which candidates have no node, and names them without waiting for the refusal.
        var tip = node.Ledger.Tip;
        var absent = tip.Validators.Keys.Except(world.Nodes.Select(other => other.Key.PublicKey)).ToList();
        if (core is null || absent.Except(excluded).Any())
        {
            excluded = [.. excluded.Union(absent)];
            core = new RecoveryCore([node.Key], new RecoveryOptions(AcceptsRisk: true, excluded), tip, node.Clock, world.Scheme);
        }

        switch (core.Tick(tip, node.Sync.IsBehind))
        {
            case RecoveryStep.Ask ask:
                node.Say(null, ask.Query);
                node.After(ValidatorCore.TickInterval, Tick);
                return;
            case RecoveryStep.Refuse refusal:
                world.Note(node.Index, "is not recovered:", refusal.Reason);
                break;
            case RecoveryStep.Write write:
                Write(write);
                break;
        }

        node.PowerFails();
    }

    private void Write(RecoveryStep.Write write)
    {
        var key = node.Key.PublicKey;
        world.Note(node.Index, "is recovered for height", write.Height);
        if (write.Locked is { } block) node.BlockFile.Store(block, isOwn: false);
        node.SignerFile.Create(key, write.Rows[key]);
        world.Oracle.Recovered(key, isAtRisk: write.Risks is not null, hasLock: write.Locked is not null);
    }
}
