using System.Diagnostics;
using Vivim.Simulator.Faults;

namespace Vivim.Simulator.Runs;

/// <summary>What to run.</summary>
/// <param name="Seed">The first seed.</param>
/// <param name="Plan">Instead of what the seeds draw.</param>
/// <param name="StopsAtFirst">A violation ends the run.</param>
internal sealed record RunSettings(
    int Validators,
    int Seeds,
    ulong Seed,
    ulong Heights,
    bool Byzantine,
    bool SetChanges,
    bool RealSignatures,
    FaultPlan? Plan,
    bool StopsAtFirst,
    TimeSpan ShrinkTime)
{
    /// <summary>Whether the validators also trade, propose and vote.</summary>
    public bool Governance { get; init; }

    /// <summary>Whether they also bond, slash and switch the voting power.</summary>
    public bool Stake { get; init; }

    /// <summary>Whether the chain is mined. The nodes are then miners, and a plan does not apply.</summary>
    public bool Work { get; init; }
}

/// <summary>Runs many seeds, each on one thread, as many at once as there are processors.</summary>
internal sealed class SeedRunner(RunSettings settings)
{
    private const int TraceShown = 60;
    private const int SeedsShown = 20;

    private readonly Lock gate = new();
    private readonly SortedDictionary<string, int> outcomes = new(StringComparer.Ordinal);
    private ulong heights;
    private long faults;
    private int done;
    private readonly SortedSet<ulong> violatingSeeds = [];
    private int disagreements;
    private int culprits;
    private int mostHeld;
    private ulong traceHash;

    /// <param name="progress">Is told how many seeds are done.</param>
    public SeedReport Run(Action<int> progress, CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        // Each processor takes the next seed, so that the first violation found is among the first there are.
        var next = -1;
        Parallel.For(0, Environment.ProcessorCount, new ParallelOptions { CancellationToken = cancellation }, _ =>
        {
            for (var i = Interlocked.Increment(ref next); i < settings.Seeds
                && !(settings.StopsAtFirst && violatingSeeds.Count > 0); i = Interlocked.Increment(ref next))
            {
                cancellation.ThrowIfCancellationRequested();
                var seed = settings.Seed + (ulong)i;
                Count(seed, Simulate(seed, keepsText: false));
                progress(done);
            }
        });
        var seconds = Math.Round(clock.Elapsed.TotalSeconds, 1);
        return new SeedReport(done, heights, faults, violatingSeeds.Count, seconds, disagreements, culprits, mostHeld,
            [.. violatingSeeds.Take(SeedsShown)], violatingSeeds.Count > 0 ? Explain(violatingSeeds.Min) : null)
        {
            TraceHash = $"{traceHash:x16}",
            Outcomes = outcomes,
        };
    }

    /// <summary>Runs the first seed alone.</summary>
    public SimulationResult RunFirst(bool keepsText) => Simulate(settings.Seed, keepsText);

    private SimulationResult Simulate(ulong seed, bool keepsText) => settings.Work
        ? new MiningSimulation(seed, settings.Validators, settings.Heights, settings.Byzantine, keepsText).Run()
        : new Simulation(seed, PlanOf(seed), settings.RealSignatures, keepsText).Run();

    private FaultPlan PlanOf(ulong seed)
    {
        if (settings.Plan is { } written) return written;
        var drawn = PlanMaker.Draw(seed, settings.Validators, settings.Heights, settings.Byzantine, settings.SetChanges);
        return settings.Governance || settings.Stake ? PlanMaker.AddGovernance(drawn, settings.Stake) : drawn;
    }

    private void Count(ulong seed, SimulationResult result)
    {
        lock (gate)
        {
            done++;
            traceHash ^= Convert.ToUInt64(result.TraceHash, 16);
            heights += result.Heights;
            faults += result.Faults;
            mostHeld = Math.Max(mostHeld, result.MostHeld);
            if (result.Disagreed) disagreements++;
            culprits += result.Culprits;
            foreach (var outcome in result.Outcomes) outcomes[outcome] = outcomes.GetValueOrDefault(outcome) + 1;
            if (result.Violation is null) return;
            violatingSeeds.Add(seed);
        }
    }

    /// <summary>A mined run has no plan to shrink.</summary>
    private ViolationReport ExplainMined(ulong seed)
    {
        var run = Simulate(seed, keepsText: true);
        var options = $"--work --validators {settings.Validators} --heights {settings.Heights}"
            + (settings.Byzantine ? " --byzantine" : "");
        var replay = $"dotnet run -c Release --project tools/Vivim.Simulator -- --seed {seed} {options}";
        return new ViolationReport(
            seed, run.Violation!.Check, run.Violation.Message, run.Faults, run.Faults, run.TraceLength, run.TraceLength, replay,
            [.. run.Trace.TakeLast(TraceShown)]);
    }

    private ViolationReport Explain(ulong seed)
    {
        if (settings.Work) return ExplainMined(seed);
        var plan = PlanOf(seed);
        var before = new Simulation(seed, plan, settings.RealSignatures).Run();
        var shrunk = new Shrinker(seed, settings.RealSignatures, settings.ShrinkTime).Shrink(plan, before.Violation!);
        var after = new Simulation(seed, shrunk, settings.RealSignatures, keepsText: true).Run();
        var signatures = settings.RealSignatures ? " --real-signatures" : "";
        var replay = $"dotnet run -c Release --project tools/Vivim.Simulator -- --seed {seed}{signatures} --plan {shrunk}";
        return new ViolationReport(
            seed, after.Violation!.Check, after.Violation.Message, plan.Faults.Count, shrunk.Faults.Count, before.TraceLength,
            after.TraceLength, replay, [.. after.Trace.TakeLast(TraceShown)]);
    }
}
