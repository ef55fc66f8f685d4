using Vivim.Client;
using Vivim.Devices.Replicas;
using Vivim.Social.Replicas.Logs;
using Vivim.Sync.Compaction;

namespace Vivim.Tests.Sync;

public sealed class CompactionPropertyTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    /// <summary>
    /// Every text is unique. It must be there at the end, as the winner or in a conflict, unless somebody who saw it
    /// has changed its draft.
    /// </summary>
    [SeededProperty(5)]
    public async Task Devices_converge_lose_nothing_and_revive_nothing_under_cuts_restores_and_checkpoints(int seed)
    {
        var random = new Random(seed);
        using var rig = new ReplicaRig();
        RigDevice[] devices = [await rig.OpenDevice("a"), await rig.OpenDevice("b"), await rig.OpenDevice("c")];
        var pending = devices.Select(_ => new HashSet<string>()).ToArray();
        var home = rig.OpenHome(new LogQuota(MaxBytes: random.Next(2) == 0 ? 4_500 : 1 << 20, MaxLogs: random.Next(1, 5)));
        var backup = rig.OpenHome(backup: home);
        HashSet<string> expected = [];
        for (var step = 0; step < 70; step++)
        {
            rig.Clock.AdjustTime(rig.Clock.GetUtcNow() + TimeSpan.FromSeconds(random.Next(-1, 4)));
            // The last device is mostly away.
            var index = random.Next(7) / 3;
            var device = devices[index];
            if (device.Replica.ReadStatus().Pending == 0) pending[index].Clear();
            var name = random.GetItems(Names, 1)[0];
            var text = random.Next(3) == 0 ? null : $"{name}{step}";
            // A pending edit hides what has arrived after it.
            var seen = pending[index].Contains(name) ? [device.DraftOf(name)] : ListTexts(device, name);
            expected.RemoveWhere(seen.Contains);
            var before = device.Replica.ReadStatus().Pending;
            device.Draft(name, text);
            var after = device.Replica.ReadStatus().Pending;
            if (after > before) pending[index].Add(name);
            if (after < before) pending[index].Remove(name);
            if (text is not null) expected.Add(text);

            var mode = random.Next(3) == 0 ? CompactionMode.Now : CompactionMode.WhenDue;
            switch (random.Next(12))
            {
                case < 4: await AllowFullQuota(device.Sync(home, mode)); break;
                case < 8: await AllowFullQuota(device.SyncWithCut(home.Serve(device), random.Next(12), mode)); break;
                case 8: device.Begin().SignPending(); break;
                case 9: backup = rig.OpenHome(backup: home); break;
                case 10: home = rig.OpenHome(backup: backup); break;
            }
        }

        home = home with { Quota = new LogQuota(1 << 20, MaxLogs: 10) };
        foreach (var device in devices) await device.Sync(home);
        Assert.True((await devices[0].Sync(home, CompactionMode.Now)).Compaction is null or { Obstacle: Obstacle.None });
        var newcomer = await rig.OpenDevice("d");
        foreach (var device in devices.Append(newcomer)) Assert.True((await device.Sync(home)).IsEqual);

        Assert.All(devices, device => Assert.Equal(newcomer.Show(), device.Show()));
        Assert.Equal(expected.Order(), Names.SelectMany(name => ListTexts(newcomer, name)).OfType<string>().Order());
        var live = Names.Sum(name => ListTexts(newcomer, name).Count);
        Assert.Equal(live + 1, home.Read(table => table.ReadSummary().Count));
    }

    /// <summary>A device cannot free the quota while it waits for what another's checkpoint keeps.</summary>
    private static async Task AllowFullQuota(Task sync)
    {
        var failure = await Record.ExceptionAsync(() => sync);
        Assert.True(failure is null or VivimException { Reason: "SYNC_QUOTA_EXCEEDED" }, $"{failure}");
    }

    /// <summary>Lists a draft's live writes, where null is a removal that has lost.</summary>
    private static List<string?> ListTexts(RigDevice device, string name)
    {
        var conflict = device.Replica.ListConflicts().SingleOrDefault(one => one.Key == new EntryKey(Documents.Drafts, name));
        if (conflict is not null) return [conflict.Outcome.Winner.Value, .. conflict.Outcome.Losers.Select(one => one.Value)];
        return device.DraftOf(name) is { } text ? [text] : [];
    }
}
