using Vivim.Client;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;

namespace Vivim.Benchmarks;

/// <summary>
/// Ends epochs on chains with few and with many delegations. Each pays 100 validators, and changes the set.
/// </summary>
internal static class StakeBenchmark
{
    private const int Validators = 100;
    private const int DelegationsEach = 10;
    private const int PeoplePerBlock = 500;
    private const ulong EpochHeights = 4;
    private const int Epochs = 21;
    private const int WarmUpEpochs = 5;

    public static object Run() => new[] { 1_000, 10_000, 100_000 }.Select(Measure).ToList();

    private static object Measure(int delegations)
    {
        using var chain = new GovernanceChain(Validators, EpochHeights);
        foreach (var people in Enumerable.Range(0, delegations / DelegationsEach).Chunk(PeoplePerBlock))
        {
            AddDelegators(chain, people);
        }

        var costs = new List<BlockCost>();
        while (costs.Count < WarmUpEpochs + Epochs)
        {
            var cost = chain.Commit([]);
            if (chain.Height % EpochHeights == 0) costs.Add(cost);
        }

        var measured = costs[WarmUpEpochs..];
        return new
        {
            delegations,
            milliseconds = Math.Round(
                measured.Select(cost => cost.Time.TotalMilliseconds).Order().ElementAt(Epochs / 2), 2),
            allocatedBytes = measured.Select(cost => cost.AllocatedBytes).Order().ElementAt(Epochs / 2),
        };
    }

    private static void AddDelegators(GovernanceChain chain, int[] people)
    {
        var keys = Array.ConvertAll(people, _ => SigningKey.Generate());
        var dids = Array.ConvertAll(keys, key => Person.DidOf(key.PublicKey));
        chain.Commit(
            keys.Select(key => chain.Sign(key, new() { RegisterIdentity = Person.Registration(key.PublicKey) })));
        chain.Commit(dids.Select(did => chain.Sign(
            chain.Validators[0], new() { Transfer = new() { Recipient = $"{did}", Amount = TokenAmount.UnitsPerViv } })));
        chain.Commit(
            from index in Enumerable.Range(0, people.Length)
            from step in Enumerable.Range(0, DelegationsEach)
            let validator = Did.OfKey(chain.Validators[(people[index] + step) % Validators].PublicKey)
            select chain.Sign(
                keys[index], new() { Delegate = new() { Validator = $"{validator}", Amount = 1_000 } }, dids[index]));
        foreach (var key in keys) key.Dispose();
    }
}
