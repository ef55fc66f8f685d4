using System.Collections.Frozen;
using Vivim.Gateway.Rpc;
using Vivim.Ledger.Events;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>Reads the filters of requests for events.</summary>
internal static class EventRequests
{
    private static readonly FrozenDictionary<string, LedgerEventType> Types =
        Enum.GetValues<LedgerEventType>().ToFrozenDictionary(type => UpperSnakeCase.Of(type.ToString()), StringComparer.Ordinal);

    /// <summary>Takes the DIDs out of the request, which lives as long as its stream. Their text is larger than the filter.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static EventFilter TakeFilter(SubscribeEventsRequest request)
    {
        if (request.Authors.Count + request.Subjects.Count is > EventFilter.MaxDids and var count)
            throw ErrorReason.InvalidArgument.Because($"{count} authors and subjects, at most {EventFilter.MaxDids} are allowed");
        var filter =
            new EventFilter(request.Authors.Select(RequestValues.Did), TypesOf(request.Types_), request.Subjects.Select(RequestValues.Did));
        request.Authors.Clear();
        request.Subjects.Clear();
        return filter;
    }

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static List<LedgerEventType> TypesOf(IReadOnlyCollection<string> names) => names.Count > Types.Count
        ? throw ErrorReason.InvalidArgument.Because($"{names.Count} event types, and there are {Types.Count}")
        : [.. names.Select(TypeOf)];

    private static LedgerEventType TypeOf(string name) => Types.TryGetValue(name, out var type)
        ? type
        : throw ErrorReason.InvalidArgument.Because($"'{name}' is not an event type; there are {string.Join(", ", Types.Keys.Order())}");
}
