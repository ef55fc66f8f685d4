using Vivim.Chain.Trust.Scores;
using Vivim.Cli.Load;
using Vivim.Ledger.Events;
using Vivim.Protocol;
using Vivim.Tests.Ledger;
using static Vivim.Tests.Ledger.GovernedChain;
using FollowGraph = Vivim.Ledger.Graphs.FollowGraph;

namespace Vivim.Tests.Chain.Trust.Scores;

public sealed class ScoreTests
{
    private static readonly ScoreBase Operator = new(ValidatorFacts.OperatorBase, 0, 0);

    [SeededProperty(cases: 20)]
    public void The_scores_are_those_of_repeating_the_formula_for_everybody(int seed)
    {
        const int people = 50;
        var random = new Random(seed);
        var follows = Enumerable.Range(0, 300)
            .Select(_ => (From: random.Next(people), To: random.Next(people)))
            .Distinct()
            .ToList();
        long[] bases = [300_000, 20_000, 400, 1, .. new long[people - 4]];
        var following = follows.CountBy(follow => follow.From).ToDictionary();
        var followers = follows.ToLookup(follow => follow.To, follow => follow.From);

        var expected = new long[people];
        for (var step = 0; step < 256; step++) expected = [.. expected.Select(Step)];

        Assert.Equal(expected, ScoreCore.Converge(CreateGraph(people, follows), bases));
        Assert.Equal(1_000_000, expected[0]);

        long Step(long score, int person)
        {
            var shares = followers[person].Sum(follower => expected[follower] / 8 / following[follower]);
            return Math.Min(1_000_000, score - (long)Math.Ceiling(score / 4.0) + bases[person] + shares);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(1_000)]
    public void Fakes_hold_at_most_eight_times_what_flows_in_however_many_they_are(int fakes)
    {
        var graph = CreateGraph(1 + fakes, [(0, 1), .. Ring(1, fakes, degree: 1)]);

        var table = new ScoreTable(graph, new Dictionary<Hash256, ScoreBase> { [IdOf(0)] = Operator });

        Assert.Equal(79_997, table.GetScore(IdOf(0)));
        Assert.InRange(Sum(table, 1, fakes), 4 * 9_999, 8 * 9_999);
    }

    [Fact]
    public void A_ring_of_1000_fakes_in_the_real_graph_stays_under_the_bound_in_every_shape()
    {
        Need.SharedFolder();
        using var text = File.OpenText(SharedMaterial.PathOf("data/ego-facebook.txt"));
        var real = GraphFile.Parse(text);
        var people = real.People.Count;
        var mutual = real.Follows
            .SelectMany((others, one) => others.SelectMany(other => new[] { (one, other), (other, one) }))
            .ToList();
        var bases = Enumerable.Range(0, 40).ToDictionary(i => IdOf(i * 100), _ => Operator);
        foreach (var (degree, deceived) in new[] { (1, 10), (10, 10), (10, 100), (200, 100) })
        {
            var attack = Enumerable.Range(0, deceived).Select(i => (i * 40, people + (i % 7)));
            var table = new ScoreTable(
                CreateGraph(people + 1_000, [.. mutual, .. Ring(people, 1_000, degree), .. attack]), bases);

            var fakes = Enumerable.Range(people, 1_000).Select(IdOf).ToHashSet();
            var inflow = fakes.SelectMany(table.ListSources).Where(source => !fakes.Contains(source.Follower))
                .Sum(source => source.Share);
            Assert.InRange(Sum(table, people, 1_000), inflow + 1, 8 * inflow);
        }
    }

    [Fact]
    public void The_order_in_which_follows_arrive_does_not_change_a_score()
    {
        var random = new Random(7);
        var follows = Enumerable.Range(0, 2_000).Select(_ => (random.Next(200), random.Next(200))).ToArray();
        var bases = new Dictionary<Hash256, ScoreBase> { [IdOf(3)] = Operator, [IdOf(500)] = new(0, 400, 2) };
        var first = new ScoreTable(CreateGraph(0, follows), bases);

        random.Shuffle(follows);

        Assert.Equal(first.Root, new ScoreTable(CreateGraph(0, follows), bases).Root);
        Assert.NotEqual(
            first.Root, new ScoreTable(CreateGraph(0, follows.Where(follow => follow.Item1 != 3)), bases).Root);
    }

    [Fact]
    public void A_replay_from_the_genesis_gives_the_scores_of_a_copy_that_was_made_at_any_height()
    {
        var chain = new StakedChain();
        var mirrors = new List<(ulong From, ScoreInputs Inputs)> { (1, new ScoreInputs()) };
        var ann = chain.Fund("ann", 900 * Viv);
        var bob = chain.Register("bob");
        var cat = chain.Register("cat");
        Act(chain.Validators[1], Transfer(ann.Did, 900 * Viv));
        Act(chain.Validators[0], new() { AppointVoter = new() { Voter = $"{cat.Did}" } });
        Act(ann, StakedChain.Delegate(chain.Validators[0], 900 * Viv));
        Act(ann, StakedChain.Delegate(chain.Validators[1], 900 * Viv));
        Act(ann, StakedChain.Undelegate(chain.Validators[1], 500 * Viv));
        Act(cat, new() { Follow = new() { Followee = $"{ann.Did}" } });
        Act(cat, new() { Follow = new() { Followee = $"{bob.Did}" } });
        foreach (var (person, domain) in new[] { (ann, "ann.host.example"), (bob, "bob.host.example"), (cat, "cat.example") })
        {
            Act(person, ClaimTests.Claim(domain));
            foreach (var validator in chain.Validators) Act(validator, ClaimTests.Attest(person, domain));
        }

        Act(ann, ClaimTests.Claim("ann.host.example"));
        Act(cat, ClaimTests.Claim("other.example"));
        Act(cat, new() { Unfollow = new() { Followee = $"{bob.Did}" } });

        var tables = mirrors.ConvertAll(mirror => Compute(chain, mirror.From, mirror.Inputs));
        Assert.Single(tables.Select(table => table.Root).Distinct());
        Assert.Equal(new ScoreBase(0, 200, 1), tables[0].Bases[ann.Did.Identifier]);
        Assert.Equal(Operator, tables[0].Bases[cat.Did.Identifier]);
        Assert.Equal(797, tables[0].GetScore(bob.Did.Identifier));

        // Each copy began some heights before it ended, so it gets events that it has seen already.
        void Act(Person sender, Vivim.Protocol.V1.TransactionBody body)
        {
            chain.Expect("OK", sender, body);
            var inputs = new ScoreInputs();
            var rows = ScoreInputs.Prefixes.SelectMany(
                prefix => chain.Chain.Ledger.Range(prefix, prefix, 100, certified: false));
            foreach (var (key, value) in rows) inputs.Copy(key, value);
            mirrors.Add((chain.Chain.NextHeight - (ulong)(mirrors.Count % 4), inputs));
        }
    }

    private static ScoreTable Compute(StakedChain chain, ulong from, ScoreInputs inputs)
    {
        for (var height = from; height < chain.Chain.NextHeight; height++)
        {
            foreach (var happened in StoredEvents.Decode(chain.Chain.Chain.ReadEvents(height)!)) inputs.Apply(happened);
        }

        return new ScoreTable(
            inputs.Follows, inputs.ComputeBases(ValidatorFacts.Read(chain.State, chain.Chain.Ledger.Tip)));
    }

    private static Hash256 IdOf(int account) => Hash256.Of(BitConverter.GetBytes(account));

    private static long Sum(ScoreTable table, int first, int count) =>
        Enumerable.Range(first, count).Sum(i => table.GetScore(IdOf(i)));

    private static IEnumerable<(int, int)> Ring(int first, int count, int degree) =>
        from i in Enumerable.Range(0, count)
        from step in Enumerable.Range(1, degree)
        select (first + i, first + ((i + step) % count));

    /// <param name="numbered">So many accounts get their own numbers in the graph.</param>
    private static FollowGraph CreateGraph(int numbered, IEnumerable<(int Follower, int Followee)> follows)
    {
        var ids = Enumerable.Range(0, Math.Max(numbered, 200)).Select(IdOf).ToList();
        var graph = new FollowGraph();
        foreach (var id in ids.Take(numbered)) graph.Number(id);
        foreach (var (follower, followee) in follows) graph.Set(ids[follower], ids[followee], follows: true);
        return graph;
    }
}
