using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Protocol.Governance;

namespace Vivim.Tests.Actors.Workers;

public sealed class TuningCoreTests
{
    private const string Share = "max-cpu-percent";

    private static readonly WorkerConfig Gc = new() { WorkerId = "gc-a", WorkerType = "gc", MaxCpuPercent = 25 };
    private static readonly WorkerTuned Raised = new([new TunedSetting(Share, 80, "the agent")]);

    [Fact]
    public void An_agents_value_replaces_only_a_default()
    {
        var ordered = new WorkerOrdered(IsRemoved: false, [new WorkerSetting(Share, 40)], "proposal 7");

        Assert.Equal(80, Create(Gc, WorkerOrdered.None).Config.MaxCpuPercent);
        Assert.Equal(25, Create(Gc with { OwnSettings = [Share] }, WorkerOrdered.None).Config.MaxCpuPercent);
        Assert.Equal(40, Create(Gc, ordered).Config.MaxCpuPercent);
        Assert.StartsWith("proposal 7 has set", Create(Gc, ordered).FindRefusal(Tune(Share, 50)));
    }

    [Theory]
    [InlineData(Share, 4, "is safe from 5 to 100")]
    [InlineData("priority", 11, "is safe from 1 to 10")]
    [InlineData("retry.attempts", 2, "no such tunable setting")]
    [InlineData(TuneWorker.Pause, 3_600_001, "at most 3600000 ms")]
    [InlineData(TuneWorker.Everything, 1, "no such tunable setting")]
    public void What_the_worker_does_not_declare_is_refused(string name, ulong value, string refusal) =>
        Assert.Contains(refusal, Create(Gc, WorkerOrdered.None).FindRefusal(Tune(name, value)));

    [Fact]
    public void A_reset_takes_back_one_change_or_all()
    {
        var both = Create(Gc, WorkerOrdered.None).Apply(Tune(TuneWorker.Pause, 500), nowMs: 1_000);
        var core = new TuningCore(Gc, Management.Essential, WorkerOrdered.None, both);

        Assert.Equal([new TunedSetting(TuneWorker.Pause, 1_500, "me")], core.Apply(Tune(Share, TuneWorker.Reset), 0).Settings);
        Assert.Empty(core.Apply(Tune(TuneWorker.Everything, TuneWorker.Reset), 0).Settings);
    }

    private static TuningCore Create(WorkerConfig config, WorkerOrdered order) => new(config, Management.Essential, order, Raised);

    private static TuneWorker Tune(string name, ulong value) => new("gc-a", name, value, "me");
}
