using System.Globalization;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>vivim.v1.Pool, for operators. Its .proto file describes each call.</summary>
internal sealed class PoolService(Offered<IChain> chain) : V1.Pool.PoolBase
{
    private const int DefaultPage = 100;

    public override async Task<V1.ListSendersResponse> ListSenders(V1.ListSendersRequest request, ServerCallContext context)
    {
        if (request.PageSize > PoolSenders.LargestPage)
            throw ErrorReason.InvalidArgument.Because($"page_size is at most {PoolSenders.LargestPage}");
        var size = request.PageSize == 0 ? DefaultPage : (int)request.PageSize;
        var (places, after) = ReadToken(request.PageToken);
        var (page, hasMore, silent) = await chain.Value.Senders.List(places, after, size, context.CancellationToken);
        var response = new V1.ListSendersResponse { PoolSilent = (uint)silent };
        if (hasMore) response.NextPageToken = string.Create(CultureInfo.InvariantCulture, $"{page[^1].Places}:{page[^1].Sender}");
        response.Senders.AddRange(page.Select(ToMessage));
        return response;
    }

    public override async Task<V1.DropSenderResponse> DropSender(V1.DropSenderRequest request, ServerCallContext context)
    {
        var dropped = await chain.Value.Senders.Drop(RequestValues.Did(request.Did), context.Caller().Name, context.CancellationToken);
        return new V1.DropSenderResponse { Dropped = (uint)dropped };
    }

    private static (int Places, Did? After) ReadToken(string token)
    {
        if (token.Length == 0) return (0, null);
        var parts = token.Split(':', 2);
        var isWhole = parts.Length == 2;
        return isWhole && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var places)
            && Did.TryParse(parts[1], out var after)
            ? (places, after)
            : throw ErrorReason.InvalidArgument.Because("page_token is not one that this call has given");
    }

    private static V1.PoolSender ToMessage(PoolSender sender) => new()
    {
        Did = sender.Sender.ToString(),
        Transactions = (uint)sender.Transactions,
        Parked = (uint)sender.Parked,
        Places = (uint)sender.Places,
        Bytes = (ulong)sender.Bytes,
        NextNonce = sender.NextNonce,
        ParkedReason = sender.Reason is { } reason ? Refusal.CodeOf(reason) : "",
        Partition = (uint)sender.Partition,
    };
}
