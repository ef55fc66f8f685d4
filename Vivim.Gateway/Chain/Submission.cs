using Akka;
using Akka.Streams;
using Akka.Streams.Dsl;
using Grpc.Core;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Chain;

/// <summary>The transactions of one call, and their outcomes as messages, in order.</summary>
/// <param name="origin">The address that they come from.</param>
/// <param name="database">Null with SQLite.</param>
/// <param name="backups">Null if the node makes none.</param>
/// <param name="posts">Null until the feeds have started.</param>
internal sealed class Submission(IChain chain, string origin, DatabasePools? database, IBackups? backups, PostAdmission? posts)
{
    /// <summary>Batches of one stream in flight; the client is read no faster. They keep the verifiers busy during a commit.</summary>
    private const int BatchesUnderWay = 16;

    // Taken in the call itself: what a stream does runs elsewhere.
    private readonly string trace = TransactionTrace.Current;

    private static readonly TimeSpan GroupingDelay = TimeSpan.FromMilliseconds(5);

    /// <summary>How long a backlog may delay a single call's answer. A client that gave up would send the transaction again.</summary>
    private static readonly TimeSpan MaxCallDelay = TimeSpan.FromSeconds(2);

    /// <summary>How long it may delay the answers of a stream. A chain that stands still must not hold them for ever.</summary>
    private static readonly TimeSpan MaxStreamDelay = TimeSpan.FromSeconds(10);

    /// <summary>Whether the transactions come with their documents, which the caller has checked.</summary>
    public bool HasDocuments { get; init; }

    private bool LacksPrimary => database is { HasPrimary: false };

    /// <summary>Submits one.</summary>
    /// <exception cref="CallRefusedException">It is refused, or its outcome is unknown.</exception>
    public async Task<SubmitResponse> Submit(SubmittedMessage message, CancellationToken cancellation)
    {
        var response = (await SubmitBatch([message], MaxCallDelay, cancellation))[0];
        if (response.ResultCase == SubmitManyResponse.ResultOneofCase.Accepted) return response.Accepted;
        var refused = response.Refused;
        throw ErrorReason.All[refused.Reason].Because(
            refused.Message, ErrorMetadata.FromMap(refused.Metadata), TimeSpan.FromMilliseconds(refused.RetryDelayMs));
    }

    /// <summary>Submits a stream with back-pressure.</summary>
    public async Task SubmitMany(
        IAsyncStreamReader<SubmitRequest> requests,
        IServerStreamWriter<SubmitManyResponse> responses,
        IMaterializer streams,
        ServerCallContext context)
    {
        var cancellation = context.CancellationToken;
        await Source.From(() => SubmittedMessage.Read(requests, context.TakeBytes, cancellation))
            .GroupedWithin(Submissions.MaxBatch, GroupingDelay)
            .SelectAsync(BatchesUnderWay, async group =>
            {
                IReadOnlyList<SubmittedMessage> batch = [.. group];
                var answers = await WhileThere(() => SubmitBatch(batch, MaxStreamDelay, cancellation), [], cancellation);
                return (Messages: batch, Responses: answers);
            })
            .SelectAsync(1, batch => WhileThere(() => Answer(batch.Messages, batch.Responses), NotUsed.Instance, cancellation))
            .RunWith(Sink.Ignore<NotUsed>(), streams);

        async Task<NotUsed> Answer(IReadOnlyList<SubmittedMessage> messages, IReadOnlyList<SubmitManyResponse> answers)
        {
            foreach (var (message, answer) in messages.Zip(answers))
            {
                using (message.Held) await responses.WriteAsync(answer, cancellation);
            }

            return NotUsed.Instance;
        }
    }

    /// <summary>
    /// Runs a stream stage and ignores its failure if the caller has disconnected. Akka.Streams logs every stage failure as an error, but a
    /// disconnect is not an error.
    /// </summary>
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
        IReadOnlyList<SubmittedMessage> messages, TimeSpan maxDelay, CancellationToken cancellation)
    {
        var refusals = await RefuseEarly(messages, cancellation);
        var envelopes = messages.Where((_, i) => refusals[i] is null).Select(message => message.Envelope!).ToList();
        var outcomes = LacksPrimary
            ? new SubmitOutcome?[envelopes.Count]
            : await chain.Submissions.Submit(origin, envelopes, trace, cancellation);
        if (outcomes.Max(outcome => outcome?.Ahead) is > 0 and var ahead)
        {
            var size = (int)envelopes.Average(envelope => envelope.Size);
            await chain.BackPressure.Wait(ahead, size, maxDelay, cancellation);
        }

        if (backups is not null) await AwaitLog(backups, envelopes, outcomes);
        var heights = outcomes.Select(outcome => outcome?.Receipt?.Height).OfType<ulong>();
        var times = await chain.Blocks.TimesOf(origin, heights, cancellation);
        var answers = new Queue<SubmitManyResponse>(envelopes.Zip(outcomes, (envelope, outcome) => ToResponse(envelope, outcome, times)));
        return refusals.ConvertAll(early => early ?? answers.Dequeue());
    }

    /// <returns>For each message its refusal, or null if the pool is to judge it.</returns>
    private async Task<List<SubmitManyResponse?>> RefuseEarly(IReadOnlyList<SubmittedMessage> messages, CancellationToken cancellation)
    {
        var decoded = messages
            .Select(message => message.Envelope is { } envelope && Transaction.TryDecode(envelope, out var found, out _) ? found : null)
            .ToList();
        var faults = posts is null ? [] : await posts.Check(origin, [.. decoded.OfType<Transaction>()], !HasDocuments, cancellation);
        return [.. messages.Zip(decoded, FindRefusal)];

        SubmitManyResponse? FindRefusal(SubmittedMessage message, Transaction? transaction)
        {
            if (message.Refusal is { } malformed) return Refuse(malformed, "");
            return transaction is not null && faults.TryGetValue(transaction.Id, out var fault)
                ? new SubmitManyResponse { Refused = fault.ToMessage($"{transaction.Id}") }
                : null;
        }
    }

    private static async Task AwaitLog(IBackups log, List<TransactionEnvelope> envelopes, IReadOnlyList<SubmitOutcome?> outcomes)
    {
        if (outcomes.Max(outcome => outcome?.Receipt?.Height) is { } height) await log.AwaitBlock(height);
        var pending = envelopes.Where((_, i) => outcomes[i] is { Refusal: null, Receipt: null });
        if (pending.Any(LoggedAnswers.MayProtect)) await log.AwaitTables();
    }

    private SubmitManyResponse ToResponse(TransactionEnvelope envelope, SubmitOutcome? outcome, Dictionary<ulong, long> times)
    {
        // An earlier attempt may have been taken, so the outcome is unknown in both cases.
        var unknown = LacksPrimary
            ? "the cluster's database has no primary at the moment: send the same bytes again shortly"
            : "the pool did not answer in time, the transaction may or may not be taken: send the same bytes again";
        var id = (outcome?.TransactionId ?? envelope.IdOn(chain.Genesis.ChainId)).ToString();
        if (outcome is null) return new() { Refused = ErrorReason.OutcomeUnknown.Because(unknown).ToMessage(id) };
        if (outcome.Refusal is { } refusal) return Refuse(refusal, id);
        var accepted = new SubmitResponse { TransactionId = id, State = TransactionState.Pending, Pending = outcome.Pending?.ToMessage() };
        if (outcome.Receipt is { } receipt)
            (accepted.State, accepted.Receipt) = (TransactionState.Committed, receipt.ToMessage(times[receipt.Height]));
        return new() { Accepted = accepted };
    }

    private SubmitManyResponse Refuse(Refusal refusal, string id) => new() { Refused = chain.Submissions.Explain(refusal).ToMessage(id) };
}
