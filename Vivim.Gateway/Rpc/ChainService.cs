using Akka.Streams;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Limits;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Rpc;

/// <summary>Implements the gRPC service vivim.v1.Chain. Vivim.Protocol/protos/vivim/v1/chain.proto documents each call.</summary>
internal sealed class ChainService(Offered<IChain> chain, Offered<IMaterializer> streams, StatusAnswers status)
    : Protocol.V1.Chain.ChainBase
{
    /// <summary>What a subscription keeps of events that its reader has not taken.</summary>
    private const long EventPageBytes = 64 * 1024;

    /// <summary>A wait ends after this time, or halfway to the call's deadline, so that the answer still arrives.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(60);

    /// <summary>The gRPC server computes deadlines by the system's clock, whatever clock the node has.</summary>
    private static readonly TimeProvider CallClock = TimeProvider.System;

    public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
        status.Status(context.CancellationToken);

    public override Task<GetGenesisResponse> GetGenesis(GetGenesisRequest request, ServerCallContext context) =>
        Task.FromResult(status.Genesis);

    public override Task<SubmitResponse> Submit(SubmitRequest request, ServerCallContext context) =>
        new Submission(chain.Value, context.Caller().Origin).Submit(request.Transaction, context.CancellationToken);

    public override Task SubmitMany(
        IAsyncStreamReader<SubmitRequest> requestStream,
        IServerStreamWriter<SubmitManyResponse> responseStream,
        ServerCallContext context) =>
        new Submission(chain.Value, context.Caller().Origin).SubmitMany(requestStream, responseStream, streams.Value, context);

    public override async Task<GetTransactionResponse> GetTransaction(GetTransactionRequest request, ServerCallContext context)
    {
        var (blocks, cancellation) = (chain.Value.Blocks, context.CancellationToken);
        var (id, transactions, until) = (RequestValues.Hash(request.Id), chain.Value.Transactions, EndOfWait(context));
        var outcome = await transactions.Find(id, request.Wait, until - CallClock.GetUtcNow(), cancellation);
        if (outcome.Position is not { } position) return InPool(id, outcome.Pool);
        if (outcome.Receipt is { } told && !request.Prove) return new() { State = TransactionState.Committed, Receipt = told.ToMessage() };
        if (request.Prove && request.Wait) await transactions.AwaitCertified(position.Height, until - CallClock.GetUtcNow(), cancellation);
        // The records that are read for it are larger than the answer.
        var forProof = request.Prove ? AnswerBytes.ProofBytes + blocks.SizeOf(position.Height + 1) : 0;
        using var held = await context.TakeBytes(blocks.SizeOf(position.Height) + forProof);
        var (receipt, proof) = await blocks.ReadReceipt(context.Caller().Origin, position, request.Prove, cancellation);
        return new() { State = TransactionState.Committed, Receipt = receipt.ToMessage(), Proof = proof.ToMessage() };
    }

    public override async Task<GetBlockResponse> GetBlock(GetBlockRequest request, ServerCallContext context)
    {
        var (blocks, cancellation) = (chain.Value.Blocks, context.CancellationToken);
        var height = await blocks.Reach(request.Height, cancellation);
        await context.TakeBytes(blocks.SizeOf(height) + (request.Prove ? AnswerBytes.ProofBytes : 0));
        var (block, proof) = await blocks.Read(context.Caller().Origin, height, request.Prove, cancellation);
        var (message, http) = (block.ToMessage(proof), context.GetHttpContext());
        return CallForm.IsJson(http) ? await BlockJson.Answer(http.Response, message, cancellation) : message;
    }

    public override async Task StreamBlocks(
        StreamBlocksRequest request, IServerStreamWriter<GetBlockResponse> responseStream, ServerCallContext context)
    {
        var (blocks, cancellation) = (chain.Value.Blocks, context.CancellationToken);
        await foreach (var height in blocks.Heights(request.FromHeight, request.Watch, cancellation))
        {
            using var held = await context.TakeBytes(blocks.SizeOf(height));
            var block = await blocks.Scan(context.Caller().Origin, height, cancellation);
            await responseStream.WriteAsync(block.ToMessage(), cancellation);
        }
    }

    public override Task<ListValidatorsResponse> ListValidators(ListValidatorsRequest request, ServerCallContext context) =>
        status.Validators(context.CancellationToken);

    public override async Task SubscribeEvents(
        SubscribeEventsRequest request, IServerStreamWriter<SubscribeEventsResponse> responseStream, ServerCallContext context)
    {
        var events = chain.Value.Events;
        var subscription = new EventSubscription(request);
        await context.TakeBytes(EventPageBytes);
        await foreach (var item in subscription.Read(events, context.Caller().Origin, context.CancellationToken))
            await responseStream.WriteAsync(item, context.CancellationToken);
    }

    private static DateTimeOffset EndOfWait(ServerCallContext context)
    {
        var now = CallClock.GetUtcNow();
        var half = (context.Deadline - now.UtcDateTime) / 2;
        return now + (half < LongestWait ? half : LongestWait);
    }

    private static GetTransactionResponse InPool(Hash256 id, PoolTransactionState? known) => new()
    {
        State = known?.State switch
        {
            PoolState.Pending => TransactionState.Pending,
            PoolState.Expired => TransactionState.Expired,
            PoolState.Dropped => TransactionState.Dropped,
            _ => TransactionState.Unknown,
        },
        Dropped = known?.Dropped?.ToMessage(id.ToString()),
    };
}
