using System.Collections.Frozen;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using ActionCase = Vivim.Protocol.V1.TransactionBody.ActionOneofCase;

namespace Vivim.Gateway.Callers;

/// <summary>
/// Holds a call's answer until the backup log has the call's effect, so that no restore undoes an act which protected
/// somebody. Every method waits, unless it is known to take nothing away. So a new method is safe by default.
/// </summary>
internal sealed class LoggedAnswers(Offers offers) : Interceptor
{
    private static readonly string[] ReadPrefixes = ["Get", "List", "Read", "Check"];

    /// <summary>Frequent methods that only read or add. The chain's methods wait where they know the transactions.</summary>
    private static readonly FrozenSet<string> Harmless =
    [
        "/vivim.v1.Ai/Ask",
        "/vivim.v1.Ai/Recall",
        "/vivim.v1.Chain/Simulate",
        "/vivim.v1.Chain/Submit",
        "/vivim.v1.Chat/SendChatMessage",
        "/vivim.v1.Content/AddPin",
        "/vivim.v1.Content/CompleteUpload",
        "/vivim.v1.Content/CreateDownloadSession",
        "/vivim.v1.Content/CreateUploadSession",
        "/vivim.v1.Content/Publish",
        "/vivim.v1.Content/UploadChunk",
        "/vivim.v1.Content/VerifyDownload",
        "/vivim.v1.Social/MakeLinkCard",
        "/vivim.v1.Sync/ApplyChanges",
        "/vivim.v1.Sync/Exchange",
        "/vivim.v1.Sync/ExchangeState",
    ];

    /// <summary>The methods that the API offers by GET.</summary>
    private static readonly FrozenSet<string> Reads = typeof(SignedEntry).Assembly.GetTypes()
        .Select(type => type.GetProperty("Descriptor")?.GetValue(null))
        .OfType<Google.Protobuf.Reflection.ServiceDescriptor>()
        .SelectMany(service => service.Methods)
        .Where(method => method.GetOptions()?.GetExtension(Google.Api.AnnotationsExtensions.Http)?.Get is { Length: > 0 }
            || ReadPrefixes.Any(prefix => method.Name.StartsWith(prefix, StringComparison.Ordinal)))
        .Select(method => $"/{method.Service.FullName}/{method.Name}")
        .ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Whether a transaction may take a right or content away.</summary>
    public static bool MayProtect(TransactionEnvelope envelope) =>
        TransactionBody.Parser.ParseFrom(envelope.Body.Span).ActionCase is not (ActionCase.RegisterIdentity
            or ActionCase.PaidRegistration or ActionCase.Post or ActionCase.Repost or ActionCase.Follow or ActionCase.React
            or ActionCase.Transfer);

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var method = context.Method;
        var isHarmless = Reads.Contains(method) || Harmless.Contains(method)
            || !method.StartsWith("/vivim.", StringComparison.Ordinal);
        var backups = isHarmless ? null : offers.Find<IBackups>();
        return backups is null ? continuation(request, context) : AnswerWhenLogged();

        async Task<TResponse> AnswerWhenLogged()
        {
            var response = await continuation(request, context);
            if (MayProtect(request)) await backups.AwaitTables();
            return response;
        }
    }

    /// <summary>Messages do not wait, since devices hand back lost entries.</summary>
    private static bool MayProtect(object request) => request switch
    {
        AppendEntryRequest append => MayTakeAway(append.Entry),
        AppendEntriesRequest append => append.Entries.Any(MayTakeAway),
        _ => true,
    };

    private static bool MayTakeAway(SignedEntry entry) => EntryBody.Parser.ParseFrom(entry.Body)
        is { Withdraws.Count: > 0 } or { Packet: null, Notice: null };
}
