using Vivim.Chain.Consensus;
using Vivim.Chain.Recovery;
using Vivim.Protocol.Peers;

namespace Vivim.Simulator.Nodes;

/// <summary>
/// Runs a <see cref="RecoveryCore"/> for an operator who accepts the risk, and who tries again after a refusal.
/// </summary>
internal sealed class RecoveryShell(World world, Node node)
{
    private readonly RecoveryCore core =
        new([node.Key], new RecoveryOptions(AcceptsRisk: true, []), node.Ledger.Tip, node.Clock, world.Scheme);

    private bool isStopped;

    public void Start() => Tick();

    public void Stop() => isStopped = true;

    public void Hear(SignerReport report) => core.Receive(report);

    private void Tick()
    {
        if (isStopped) return;
        switch (core.Tick(node.Ledger.Tip, node.Sync.IsBehind))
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
