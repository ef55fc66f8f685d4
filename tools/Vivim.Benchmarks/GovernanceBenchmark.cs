using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>Compares transfers and votes with follows on one ledger, and closes votings of two sizes.</summary>
internal static class GovernanceBenchmark
{
    private const int People = 2_000;
    private const int Validators = 100;
    private const int Proposals = People / Validators;
    private const int Rounds = 21;
    private const int WarmUpRounds = 5;

    /// <param name="graphFile">Null leaves out the scores.</param>
    public static object Run(string? graphFile)
    {
        // First, so that the process' peak memory is theirs.
        var scores = graphFile is null ? null : ScoreBenchmark.Run(graphFile);
        var rates = MeasureRates();
        object[] closing = [MeasureClosing(Validators / 10), MeasureClosing(Validators)];
        return new { rates, closing, epochs = StakeBenchmark.Run(), scores };
    }

    /// <summary>Each round has one block of each kind, so that a noisy machine affects all alike.</summary>
    private static object MeasureRates()
    {
        using var chain = new GovernanceChain(Validators);
        var keys = Enumerable.Range(0, People).Select(_ => SigningKey.Generate()).ToList();
        var dids = keys.ConvertAll(key => Did.OfRegistration(Person.Registration(key.PublicKey).ToByteArray()));
        chain.Commit(keys.Select(key => chain.Sign(key, new() { RegisterIdentity = Person.Registration(key.PublicKey) })));
        chain.Commit(dids.Select(did => chain.Sign(chain.Validators[0], Transfer(did, TokenAmount.UnitsPerViv))));
        chain.Commit(chain.Validators.Take(Proposals).Select(key => chain.Sign(key, Propose())));

        List<BlockCost> follows = [];
        List<BlockCost> transfers = [];
        List<BlockCost> votes = [];
        for (var round = 1; round <= WarmUpRounds + Rounds; round++)
        {
            var choice = round % 2 == 0 ? V1.VoteChoice.Yes : V1.VoteChoice.No;
            follows.Add(chain.Commit(SignByEverybody(round, other => new() { Follow = new() { Followee = $"{other}" } })));
            transfers.Add(
                chain.Commit(SignByEverybody(round, other => Transfer(other, (ulong)Random.Shared.Next(1, 1_000)))));
            votes.Add(chain.Commit(Enumerable.Range(1, Proposals).SelectMany(id => SignVotes(chain, (ulong)id, choice))));
        }

        keys.ForEach(key => key.Dispose());
        return new
        {
            followsPerSecond = GetRate(follows),
            transfersPerSecond = GetRate(transfers),
            votesPerSecond = GetRate(votes),
        };

        IEnumerable<TransactionEnvelope> SignByEverybody(int distance, Func<Did, V1.TransactionBody> act) =>
            keys.Select((key, index) => chain.Sign(key, act(dids[(index + distance) % People]), dids[index]));
    }

    /// <summary>Every validator votes. The block that closes holds nothing else.</summary>
    private static object MeasureClosing(int votes)
    {
        using var chain = new GovernanceChain(votes);
        var proposer = chain.Validators[0];
        var costs = new List<BlockCost>();
        for (var id = 1UL; id <= WarmUpRounds + Rounds; id++)
        {
            chain.Commit([chain.Sign(proposer, Propose())]);
            chain.Commit(SignVotes(chain, id, V1.VoteChoice.No));
            chain.Commit([]);
            var close = chain.Sign(proposer, new() { ExecuteProposal = new() { ProposalId = id } });
            costs.Add(chain.Commit([close], after: TimeSpan.FromDays(7)));
        }

        return new
        {
            votes,
            milliseconds = Math.Round(GetMedian(costs, cost => cost.Time.TotalMilliseconds), 2),
            allocatedBytes = GetMedian(costs, cost => cost.AllocatedBytes),
        };
    }

    private static IEnumerable<TransactionEnvelope> SignVotes(GovernanceChain chain, ulong id, V1.VoteChoice choice) =>
        chain.Validators.Select(
            key => chain.Sign(key, new() { VoteOnProposal = new() { ProposalId = id, Choice = choice } }));

    private static V1.TransactionBody Transfer(Did recipient, ulong amount) =>
        new() { Fee = 1, Transfer = new() { Recipient = $"{recipient}", Amount = amount } };

    private static V1.TransactionBody Propose() =>
        new() { SubmitProposal = new() { Title = "stop", Deposit = 1_000 * TokenAmount.UnitsPerViv, StopAgents = new() } };

    private static double GetRate(List<BlockCost> costs) =>
        Math.Round(People / GetMedian(costs, cost => cost.Time.TotalSeconds));

    private static double GetMedian(List<BlockCost> costs, Func<BlockCost, double> read) =>
        costs.Skip(WarmUpRounds).Select(read).Order().ElementAt(Rounds / 2);
}
