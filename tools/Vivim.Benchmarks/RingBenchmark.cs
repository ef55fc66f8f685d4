using Vivim.Agents.Reputation;
using Vivim.Cli.Load;

namespace Vivim.Benchmarks;

/// <summary>
/// Measures the ring finder on a real graph with an injected ring. Every edge, real or injected, is a mutual follow,
/// so that reciprocity does not give the fakes away. Each trial draws its own seed accounts.
/// </summary>
internal static class RingBenchmark
{
    /// <summary>The random seed of the published figures. The finder was developed with the seed 1.</summary>
    public const int ReportedSeed = 1_000;

    private const int Trials = 20;

    private static readonly Scenario[] Scenarios =
    [
        new(Fakes: 0, Degree: 0, AttackEdges: 0, Seeds: 10),
        new(0, 0, 0),
        new(0, 0, 0, Seeds: 200),
        new(10, 9, 2),
        new(10, 9, 20),
        new(50, 4, 10),
        new(50, 20, 10),
        new(50, 20, 100),
        new(200, 4, 10),
        new(200, 4, 100),
        new(200, 40, 100),
        new(200, 40, 100, Camouflage: 50),
        new(200, 40, 100, Seeds: 10),
        new(200, 40, 100, Seeds: 200),
        new(200, 40, 200),
        new(1_000, 10, 100),
        new(1_000, 10, 500),
        new(1_000, 40, 1_000),
    ];

    public static object Run(string graphFile, int randomSeed)
    {
        using var text = File.OpenText(graphFile);
        var real = GraphFile.Parse(text);
        var random = new Random(randomSeed);
        var rows = Array.ConvertAll(Scenarios, scenario => Measure(real, scenario, random));
        return new { people = real.People.Count, edges = real.EdgeCount, randomSeed, trials = Trials, rows };
    }

    private static object Measure(FollowGraph real, Scenario scenario, Random random)
    {
        var trials = Enumerable.Range(0, Trials).Select(_ => RunTrial(real, scenario, random)).ToList();
        var caught = trials.Sum(trial => trial.Caught);
        return new
        {
            scenario,
            precision = Divide(caught, caught + trials.Sum(trial => trial.Accused)),
            recall = Divide(caught, Trials * scenario.Fakes),
            meanAccused = trials.Average(trial => trial.Accused),
            maxAccused = trials.Max(trial => trial.Accused),
            meanFalseRings = trials.Average(trial => trial.FalseRings),
            trialsWithFalseRing = trials.Count(trial => trial.FalseRings > 0),
        };

        static double? Divide(int part, int whole) => whole == 0 ? null : Math.Round((double)part / whole, 2);
    }

    private static Trial RunTrial(FollowGraph real, Scenario scenario, Random random)
    {
        // Accounts get random numbers, as they do from their DIDs, so that their order does not give the fakes away.
        var numbers = Enumerable.Range(0, real.People.Count + scenario.Fakes).ToArray();
        random.Shuffle(numbers);
        var follows = Inject(real, scenario, random).Select(follow => (numbers[follow.Follower], numbers[follow.Followee]));
        var graph = new FollowerGraph(numbers.Length, [.. follows]);
        var people = numbers[..real.People.Count];
        random.Shuffle(people);

        var rings = RingFinderCore.Find(graph, people.Take(scenario.Seeds).ToHashSet());
        var accused = rings.Sum(CountReal);
        var falseRings = rings.Count(ring => 2 * CountReal(ring) > ring.Members.Count);
        return new Trial(rings.Sum(ring => ring.Members.Count) - accused, accused, falseRings);

        int CountReal(Ring ring) => ring.Members.Intersect(people).Count();
    }

    private static HashSet<(int Follower, int Followee)> Inject(FollowGraph real, Scenario scenario, Random random)
    {
        var people = real.People.Count;
        var follows = new HashSet<(int, int)>();
        foreach (var (person, friends) in real.Follows.Index())
        {
            foreach (var friend in friends) Connect(person, friend);
        }

        ConnectFakes(scenario.Fakes * scenario.Degree / 2, DrawFake);
        ConnectFakes(Math.Min(scenario.AttackEdges, people * scenario.Fakes), () => random.Next(people));
        for (var i = 0; i < scenario.Fakes * scenario.Camouflage; i++) follows.Add((DrawFake(), random.Next(people)));
        return follows;

        int DrawFake() => people + random.Next(scenario.Fakes);

        bool Connect(int one, int other) => one != other && follows.Add((one, other)) && follows.Add((other, one));

        void ConnectFakes(int edges, Func<int> drawOther)
        {
            while (edges > 0)
            {
                if (Connect(DrawFake(), drawOther())) edges--;
            }
        }
    }

    /// <param name="Degree">The mean number of fakes that a fake is connected to.</param>
    /// <param name="AttackEdges">The edges between fakes and real people.</param>
    /// <param name="Camouflage">The mean number of real people whom a fake follows without being followed back.</param>
    private sealed record Scenario(int Fakes, int Degree, int AttackEdges, int Seeds = 40, int Camouflage = 0);

    /// <param name="Caught">The fakes in reported rings.</param>
    /// <param name="Accused">The real people in reported rings.</param>
    private sealed record Trial(int Caught, int Accused, int FalseRings);
}
