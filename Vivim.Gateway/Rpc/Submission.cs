using Akka;
using Akka.Actor;
using Akka.Streams;
using Akka.Streams.Dsl;
using Grpc.Core;
using Vivim.Chain.Pool;
using Vivim.Gateway.Node;
using Vivim.Gateway.Telemetry;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Transaction = Vivim.Protocol.Transactions.Transaction;

namespace Vivim.Gateway.Rpc;

/// <summary>Brings transactions to their pool partitions and the outcomes back, in order.</summary>
/// <param name="origin">The address that they come from.</param>
internal sealed class Submission(RunningNode node, string origin)
{
    /// <summary>Batches of one stream under way at once; the client is read no faster.</summary>
    private const int BatchesUnderWay = 8;

    /// <summary>Refusals that end with the window.</summary>
    private static readonly HashSet<string> WindowReasons =
    [
        Refusal.CodeOf(RefusalReason.QuotaExceeded),
        Refusal.CodeOf(RefusalReason.RegistrationsExceeded), Refusal.CodeOf(RefusalReason.RegistrationsLimited),
    ];

    /// <summary>Refusals that the next block may take back: the sender may have it from another node already.</summary>
    private static readonly HashSet<RefusalReason> EarlyReasons =
        [RefusalReason.SenderUnknown, RefusalReason.SignerNotAuthorized, RefusalReason.ExpiryTooFar, RefusalReason.NonceTooFar];

    // Taken in the call itself: what a stream does runs elsewhere.
    private readonly string trace = Correlation.TraceParent;

    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan GroupingDelay = TimeSpan.FromMilliseconds(5);

    /// <summary>Submits one.</summary>
    /// <exception cref="RpcException">It is refused, or its outcome is unknown.</exception>
    public async Task<SubmitResponse> Submit(SignedTransaction? message, CancellationToken cancellation)
    {
        var response = (await SubmitBatch([SubmittedMessage.Of(message)], cancellation))[0];
        if (response.ResultCase == SubmitManyResponse.ResultOneofCase.Accepted) return response.Accepted;
        var refused = response.Refused;
        throw WindowReasons.Contains(refused.Reason)
            ? RpcErrors.TryLater(refused.Reason, refused.Message, UntilNextWindow())
            : RpcErrors.Of((StatusCode)refused.Code, refused.Reason, refused.Message);
    }

    /// <summary>The time to the next window of quota and registrations, at the fastest pace of blocks.</summary>
    private TimeSpan UntilNextWindow()
    {
        var parameters = node.Genesis.Parameters;
        var next = node.Heights.Current + 1;
        return TimeSpan.FromMilliseconds((InclusionRules.NextWindow(next, parameters) - next) * (double)parameters.BlockIntervalMs);
    }

    /// <summary>Submits a stream with back-pressure.</summary>
    public async Task SubmitMany(
        IAsyncStreamReader<SubmitRequest> requests, IServerStreamWriter<SubmitManyResponse> responses, ServerCallContext context)
    {
        var cancellation = context.CancellationToken;
        await Source.From(() => SubmittedMessage.Read(requests, context.TakeBytes, cancellation))
            .GroupedWithin(SubmitTransactions.MaxTransactions, GroupingDelay)
            .SelectAsync(BatchesUnderWay, async group =>
            {
                IReadOnlyList<SubmittedMessage> batch = [.. group];
                return (Messages: batch, Responses: await WhileThere(() => SubmitBatch(batch, cancellation), [], cancellation));
            })
            .SelectAsync(1, batch => WhileThere(() => Answer(batch.Messages, batch.Responses), NotUsed.Instance, cancellation))
            .RunWith(Sink.Ignore<NotUsed>(), node.Streams);

        async Task<NotUsed> Answer(IReadOnlyList<SubmittedMessage> messages, IReadOnlyList<SubmitManyResponse> answers)
        {
            foreach (var (message, answer) in messages.Zip(answers))
            {
                using (message.Held) await responses.WriteAsync(answer, cancellation);
            }

            return NotUsed.Instance;
        }
    }

    /// <summary>Does a part of a stream. Akka.Streams logs every failure of a part as an error, and a caller who has gone is none.</summary>
    private static async Task<T> WhileThere<T>(Func<Task<T>> part, T otherwise, CancellationToken gone)
    {
        try
        {
            return await part();
        }
        catch (Exception) when (gone.IsCancellationRequested)
        {
            return otherwise;
        }
    }

    private async Task<IReadOnlyList<SubmitManyResponse>> SubmitBatch(
        IReadOnlyList<SubmittedMessage> messages, CancellationToken cancellation)
    {
        var responses = new SubmitManyResponse[messages.Count];
        var byPartition = new Dictionary<int, List<(int Index, TransactionEnvelope Envelope)>>();
        for (var i = 0; i < responses.Length; i++)
        {
            var (envelope, refusal, _) = messages[i];
            if (envelope is null || !Transaction.TryDecode(envelope, out var transaction, out refusal))
            {
                responses[i] = Refused(envelope?.IdOn(node.Genesis.ChainId).ToString() ?? "", refusal!);
                continue;
            }

            var partition = PoolPartitions.Of(transaction.Sender);
            if (!byPartition.TryGetValue(partition, out var list)) byPartition[partition] = list = [];
            list.Add((i, envelope));
        }

        await Task.WhenAll(byPartition.Select(group => SubmitToPartition(group.Key, group.Value, responses, cancellation)));
        return responses;
    }

    private async Task SubmitToPartition(
        int partition, List<(int Index, TransactionEnvelope Envelope)> group, SubmitManyResponse[] responses, CancellationToken cancellation)
    {
        var taken = group.Select(g => g.Envelope.IdOn(node.Genesis.ChainId)).ToList();
        foreach (var id in taken) node.Accepted.Take(id);
        try
        {
            var answer = await AskPartition(partition, [.. group.Select(g => g.Envelope)], cancellation);
            for (var i = 0; i < group.Count; i++)
            {
                var outcome = answer.Outcomes[i];
                // What is committed already, or never will be, has nothing to wait for.
                if (outcome.Receipt is not null || outcome.Refusal is not null) node.Accepted.Forget(taken[i]);
                responses[group[i].Index] = ToResponse(outcome);
            }
        }
        catch (Exception e) when (e is AskTimeoutException or TaskCanceledException { CancellationToken.IsCancellationRequested: false })
        {
            foreach (var (index, envelope) in group)
            {
                responses[index] = new SubmitManyResponse
                {
                    Refused = new Refused
                    {
                        TransactionId = envelope.IdOn(node.Genesis.ChainId).ToString(),
                        Code = (int)StatusCode.Unavailable,
                        Reason = Refusal.OutcomeUnknown,
                        Message = RpcErrors.OutcomeUnknownMessage,
                    },
                };
            }
        }
    }

    /// <summary>Asks for all once more where the next block may be on its way here: the same bytes again do no harm.</summary>
    private async Task<SubmitOutcomes> AskPartition(int partition, IReadOnlyList<TransactionEnvelope> envelopes, CancellationToken cancellation)
    {
        var height = node.Heights.Current;
        var answer = await Ask(height);
        var isEarly = answer.Outcomes.Any(outcome => outcome.Refusal is { } refusal && EarlyReasons.Contains(refusal.Reason));
        if (!isEarly || !await node.Known.Reach(height + 1, cancellation)) return answer;
        var again = await Ask(height + 1);
        // A partition that is busy by now refuses also what it has admitted.
        return new SubmitOutcomes([.. answer.Outcomes.Zip(again.Outcomes, (first, second) => first.Refusal is null ? first : second)]);

        Task<SubmitOutcomes> Ask(ulong seen) =>
            node.Pool.AskPool<SubmitOutcomes>(new SubmitTransactions(partition, envelopes, seen) { TraceParent = trace, Origin = origin }, PoolLimit, cancellation);
    }

    private static SubmitManyResponse ToResponse(SubmitOutcome outcome) => outcome.Refusal is { } refusal
        ? Refused(outcome.TransactionId.ToString(), refusal)
        : new SubmitManyResponse
        {
            Accepted = new SubmitResponse
            {
                TransactionId = outcome.TransactionId.ToString(),
                State = outcome.Receipt is null ? TransactionState.Pending : TransactionState.Committed,
                Receipt = outcome.Receipt?.ToMessage(),
            },
        };

    private static SubmitManyResponse Refused(string id, Refusal refusal) => new() { Refused = ToMessage(id, refusal) };

    /// <summary>A refusal as clients get it.</summary>
    public static Refused ToMessage(string id, Refusal refusal) => new()
    {
        TransactionId = id,
        Code = (int)RpcErrors.CodeOf(refusal.Reason),
        Reason = refusal.Code,
        Message = refusal.Message,
    };
}
