using Akka.Streams;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Actors.Stores;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Json;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Rpc;
using Vivim.Ledger.Events;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Chain;

/// <summary>Implements the gRPC service vivim.v1.Chain. Vivim.Protocol/protos/vivim/v1/chain.proto documents each call.</summary>
internal sealed class ChainService(
    Offered<IChain> chain,
    Offered<DatabasePools> database,
    Offered<IBackups> backups,
    Offered<PostAdmission> posts,
    Offered<IMaterializer> streams,
    StatusAnswers status)
    : Protocol.V1.Chain.ChainBase
{
    /// <summary>What a subscription keeps of events that its reader has not taken.</summary>
    private const long EventPageBytes = 64 * 1024;

    private const int LargestHistoryPage = 500;

    /// <summary>About what an event occupies in an answer.</summary>
    private const long EventBytes = 1_024;

    public override async Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await status.Status(context.CancellationToken);
    }

    public override Task<GetGenesisResponse> GetGenesis(GetGenesisRequest request, ServerCallContext context) =>
        Task.FromResult(status.Genesis);

    public override Task<SubmitResponse> Submit(SubmitRequest request, ServerCallContext context) =>
        CreateSubmission(context).Submit(SubmittedMessage.Of(request.Transaction), context.CancellationToken);

    public override Task SubmitMany(
        IAsyncStreamReader<SubmitRequest> requestStream,
        IServerStreamWriter<SubmitManyResponse> responseStream,
        ServerCallContext context) =>
        CreateSubmission(context).SubmitMany(requestStream, responseStream, streams.Value, context);

    public override async Task<SimulateResponse> Simulate(SimulateRequest request, ServerCallContext context)
    {
        if (request.Signer.Length != PublicKey.Size) throw ErrorReason.InvalidArgument.Because($"a signer has {PublicKey.Size} bytes");
        var envelope = new TransactionEnvelope(request.Body.Memory, new PublicKey(request.Signer.Span), default);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var (id, submissions) = (envelope.IdOn(chain.Value.Genesis.ChainId).ToString(), chain.Value.Submissions);
        if (!Transaction.TryDecode(envelope, out var transaction, out var malformed))
            return new() { TransactionId = id, Refused = submissions.Explain(malformed).ToMessage(id), Height = chain.Value.State.Height };
        var (outcome, receipt, events, height) =
            await chain.Value.Sending.Simulate(context.Caller().Origin, transaction, context.CancellationToken);
        return new SimulateResponse
        {
            TransactionId = id,
            Refused = outcome.Refusal is { } refusal ? submissions.Explain(refusal).ToMessage(id) : null,
            Code = receipt?.CodeName ?? "",
            Events = { events.Select(e => e.ToMessage(timeMs: null)) },
            Pending = outcome.Pending?.ToMessage(),
            Receipt = outcome.Receipt?.ToMessage(chain.Value.Blocks.TimeOf(outcome.Receipt.Height)),
            Height = height,
        };
    }

    public override async Task<GetNonceResponse> GetNonce(GetNonceRequest request, ServerCallContext context)
    {
        var sender = RequestValues.Did(request.Did);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var (next, free, pending, height) = await chain.Value.Sending.Nonces(context.Caller().Origin, sender, context.CancellationToken);
        return new() { NextNonce = next, NextFreeNonce = free, Pending = (uint)pending, Height = height };
    }

    public override async Task<GetTransactionResponse> GetTransaction(GetTransactionRequest request, ServerCallContext context)
    {
        var (id, blocks, cancellation) = (RequestValues.Hash(request.Id), chain.Value.Blocks, context.CancellationToken);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var outcome = await chain.Value.Transactions.Find(id, request.Wait, context.WaitLeft(), cancellation);
        if (outcome.Position is not { } position) return InPool(id, outcome.Pool);
        if (outcome.Receipt is { } told && !request.Prove) return Committed(told, null);
        if (request.Prove && request.Wait) await blocks.AwaitCertified(position.Height, context.WaitLeft(), cancellation);
        // The records that are read for it are larger than the answer.
        var forProof = request.Prove ? AnswerBytes.ProofBytes : 0;
        using var held = await context.TakeBytes(blocks.SizeOf(position.Height) + forProof);
        var (receipt, proof) = await blocks.ReadReceipt(context.Caller().Origin, position, request.Prove, cancellation);
        return Committed(receipt, proof);
    }

    public override async Task<CompleteIdResponse> CompleteId(CompleteIdRequest request, ServerCallContext context)
    {
        var prefix = new IdPrefix(request.Prefix);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var ids = await prefix.Complete(chain.Value, request.Kind, context.Caller().Origin, context.CancellationToken);
        return new CompleteIdResponse { Ids = { ids.Select(id => id.ToString()) } };
    }

    public override async Task<GetBlockResponse> GetBlock(GetBlockRequest request, ServerCallContext context)
    {
        var (blocks, cancellation) = (chain.Value.Blocks, context.CancellationToken);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var height = await blocks.Reach(request.Height, cancellation);
        var http = context.GetHttpContext();
        await context.TakeBytes(blocks.SizeOf(height) + (request.Prove ? AnswerBytes.ProofBytes : 0));
        var (block, proof) = await blocks.Read(context.Caller().Origin, height, request.Prove, cancellation);
        var message = block.ToMessage(proof);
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

    public override async Task<ListValidatorsResponse> ListValidators(ListValidatorsRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        return await status.Validators(context.CancellationToken);
    }

    public override async Task SubscribeEvents(
        SubscribeEventsRequest request, IServerStreamWriter<SubscribeEventsResponse> responseStream, ServerCallContext context)
    {
        var (events, cancellation) = (chain.Value.Events, context.CancellationToken);
        var (filter, from) = (EventRequests.TakeFilter(request), RequestValues.Cursor(request.From));
        await context.KeepBytes(EventPageBytes);
        await foreach (var (e, progress, timeMs) in events.Read(context.Caller().Origin, filter, from, request.Watch, cancellation))
        {
            SubscribeEventsResponse item = e is null ? new() { Progress = $"{progress}" } : new() { Event = e.ToMessage(timeMs) };
            await responseStream.WriteAsync(item, cancellation);
        }
    }

    public override async Task<ListHistoryResponse> ListHistory(ListHistoryRequest request, ServerCallContext context)
    {
        var filter = EventFilter.Involving(RequestValues.Did(request.Did), EventRequests.TypesOf(request.Types_));
        var (from, size) = (RequestValues.Cursor(request.From), RequestValues.PageSize(request.PageSize, LargestHistoryPage));
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        await context.TakeBytes(size * EventBytes);
        var page = await chain.Value.Events.Page(context.Caller().Origin, filter, from, size, context.CancellationToken);
        var events = page.Events.Select(item => item.Event?.ToMessage(item.TimeMs));
        return new ListHistoryResponse { Events = { events }, NextCursor = $"{page.Next}", HasMore = page.HasMore };
    }

    private GetTransactionResponse Committed(Receipt receipt, ProofFile? proof) => new()
    {
        State = TransactionState.Committed,
        Receipt = receipt.ToMessage(chain.Value.Blocks.TimeOf(receipt.Height)),
        Proof = proof.ToMessage(),
    };

    private GetTransactionResponse InPool(Hash256 id, PoolTransactionState? known) => new()
    {
        State = known?.State switch
        {
            PoolState.Pending => TransactionState.Pending,
            PoolState.Expired => TransactionState.Expired,
            PoolState.Dropped => TransactionState.Dropped,
            _ => TransactionState.Unknown,
        },
        Dropped = known?.Dropped is { } why ? chain.Value.Submissions.Explain(why).ToMessage(id.ToString()) : null,
        Pending = known?.Pending?.ToMessage(),
        Inclusion = chain.Value.Heads?.View.FindInclusion(id),
    };

    private Submission CreateSubmission(ServerCallContext context) =>
        new(chain.Value, context.Caller().Origin, database.Find(), backups.Find(), posts.Find());
}
