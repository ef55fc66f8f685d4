using Vivim.Simulator.Nodes;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Storage;

namespace Vivim.Simulator.Faults;

/// <summary>Makes a plan's faults happen, and heals what they left.</summary>
internal sealed class FaultInjector(World world, FaultPlan plan)
{
    private const int CalmSkew = 100;

    /// <summary>Faults that have begun.</summary>
    public int Begun { get; private set; }

    /// <summary>Puts all faults on the agenda.</summary>
    public void Schedule()
    {
        var injected = plan.Faults.Where(
            fault => !fault.IsByzantine && fault.Kind is not (FaultKind.SetChange or FaultKind.Governance or FaultKind.Stake));
        foreach (var fault in injected)
        {
            world.Agenda.At(fault.Start, () =>
            {
                Begun++;
                world.Note(fault.Node, "fault", fault.ToString());
                Begin(fault);
            });
            world.Agenda.At(fault.End, () => End(fault));
        }

        world.Agenda.At(plan.WildTime, Heal);
    }

    private void Begin(Fault fault)
    {
        var node = world.Nodes[fault.Node];
        switch (fault.Kind)
        {
            case FaultKind.Crash:
                node.Crash();
                break;
            case FaultKind.Blackout:
                foreach (var dark in world.Nodes.Where(other => IsIn(fault, other.Index))) dark.Crash();
                break;
            case FaultKind.CrashBeforeWrite:
                node.Disk.Arm((StoreKind)fault.Argument, WriteFate.CrashBefore);
                break;
            case FaultKind.CrashAfterWrite:
                node.Disk.Arm((StoreKind)fault.Argument, WriteFate.CrashAfter);
                break;
            case FaultKind.FailStored:
                node.Disk.Arm((StoreKind)fault.Argument, WriteFate.FailStored);
                break;
            case FaultKind.FailLost:
                node.Disk.Arm((StoreKind)fault.Argument, WriteFate.FailLost);
                break;
            case FaultKind.SecondIncarnation:
                node.Duplicate();
                break;
            case FaultKind.LostSigner:
                LoseSigner(fault);
                break;
            case FaultKind.RestoredBackup:
                RestoreBackup(fault);
                break;
            default:
                Set(fault, isOn: true);
                break;
        }
    }

    private void End(Fault fault)
    {
        var node = world.Nodes[fault.Node];
        switch (fault.Kind)
        {
            case FaultKind.Crash or FaultKind.RestoredBackup or FaultKind.LostSigner:
                node.Start();
                break;
            case FaultKind.Blackout:
                foreach (var dark in world.Nodes.Where(other => IsIn(fault, other.Index))) dark.Start();
                break;
            case FaultKind.SecondIncarnation:
                node.EndDuplicate();
                break;
            default:
                Set(fault, isOn: false);
                break;
        }
    }

    /// <summary>Conditions that last.</summary>
    private void Set(Fault fault, bool isOn)
    {
        var node = world.Nodes[fault.Node];
        switch (fault.Kind)
        {
            case FaultKind.SlowDisk:
                node.Disk.Slowness = isOn ? fault.Argument : 0;
                break;
            case FaultKind.Partition:
                Part(isOn, (from, to) => IsIn(fault, from) != IsIn(fault, to));
                break;
            case FaultKind.OneWay:
                Part(isOn, (from, to) => from == fault.Node && IsIn(fault, to));
                break;
            case FaultKind.Loss:
                world.Network.Loss = isOn ? fault.Argument : 0;
                break;
            case FaultKind.Delay:
                world.Network.Delay = isOn ? fault.Argument : 0;
                break;
            case FaultKind.Duplicate:
                world.Network.Duplicates = isOn ? fault.Argument : 0;
                break;
            case FaultKind.Skew:
                node.Skew = isOn ? fault.Argument : 0;
                break;
            case FaultKind.ClocksAhead:
                foreach (var other in world.Nodes.Where(other => isOn || other != node)) other.Ahead = isOn ? fault.Argument : 0;
                break;
            case FaultKind.Drift:
                node.TimerSpeed = isOn ? fault.Argument : 1_000;
                break;
        }
    }

    private static bool IsIn(Fault fault, int node) => (fault.Argument >> node & 1) != 0;

    private void Part(bool isOn, Func<int, int, bool> concerns)
    {
        for (var from = 0; from < world.Nodes.Count; from++)
        {
            for (var to = 0; to < world.Nodes.Count; to++)
            {
                if (from == to || !concerns(from, to)) continue;
                if (isOn) world.Network.Cut(from, to);
                else world.Network.Join(from, to);
            }
        }
    }

    /// <summary>A chain is restored from a backup only where others still have the blocks that are lost by it.</summary>
    private void RestoreBackup(Fault fault)
    {
        var node = world.Nodes[fault.Node];
        var height = node.ChainFile.Height;
        if (!world.Nodes.Any(other => other != node && other.Traitor is null && other.ChainFile.Height >= height)) return;
        node.Crash();
        node.ChainFile.Restore(height - Math.Min(height, (ulong)fault.Argument));
    }

    /// <summary>The node may take the only copy of its last block along, unless it has decided alone, or another has built on it.</summary>
    private void LoseSigner(Fault fault)
    {
        var node = world.Nodes[fault.Node];
        node.Crash();
        node.SignerFile.Clear();
        node.BlockFile.Clear();

        var others = world.Nodes.Where(other => other != node && other.Traitor is null).ToList();
        var kept = others.Select(other => other.ChainFile.Height).DefaultIfEmpty().Max();
        var height = node.ChainFile.Height;
        if (height > kept + 1 || (height > kept && IsQuorumAlone(node, height))) return;
        if (others.Exists(other => other.SignerFile.Load(other.Key.PublicKey)?.Height > kept + 1)) return;
        node.ChainFile.Restore(height - Math.Min(height, (ulong)fault.Argument));
    }

    private bool IsQuorumAlone(Node node, ulong height)
    {
        var members = world.Oracle.MembersAt(height);
        return Power.IsMoreThanTwoThirds(Power.Of(members.Where(member => member.Key == node.Key.PublicKey)), Power.Of(members));
    }

    private void Heal()
    {
        world.Note(0, "heals");
        world.Network.Heal();
        var random = world.Stream(3);
        foreach (var node in world.Nodes)
        {
            node.Disk.Heal();
            node.Skew = random.Between(-CalmSkew, CalmSkew);
            node.Ahead = 0;
            node.TimerSpeed = 1_000;
            node.EndDuplicate();
            node.Start();
        }
    }
}
