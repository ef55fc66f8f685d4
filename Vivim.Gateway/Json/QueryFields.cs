using Google.Protobuf.Reflection;
using Grpc.AspNetCore.Server;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Json;

/// <summary>
/// Refuses a JSON call whose query names a field that its request does not have.
/// The transcoder would ignore the field, and so answer <c>?Prove=true</c> without a proof.
/// </summary>
internal static class QueryFields
{
    public static void UseKnownQueryFields(this WebApplication app) => app.Use((http, next) =>
        http.Request.QueryString.HasValue && CallForm.IsJson(http) && Check(http) is { } refusal
            ? EarlyRefusal.Write(http, refusal)
            : next(http));

    private static CallRefusedException? Check(HttpContext http)
    {
        var method = http.GetEndpoint()!.Metadata.GetRequiredMetadata<GrpcMethodMetadata>().Method;
        var request = (MessageDescriptor)method.GetType().GenericTypeArguments[0].GetProperty("Descriptor")!.GetValue(null)!;
        if (http.Request.Query.Keys.FirstOrDefault(key => !Has(request, key.Split('.'))) is not { } unknown) return null;
        var known = string.Join(", ", request.Fields.InDeclarationOrder().Select(field => field.JsonName).DefaultIfEmpty("none"));
        return ErrorReason.RequestMalformed.Because($"{method.Name} has no field '{unknown}'; its fields are: {known}");
    }

    private static bool Has(MessageDescriptor message, string[] path) =>
        message.Fields.InDeclarationOrder().FirstOrDefault(field => field.Name == path[0] || field.JsonName == path[0]) is { } found
        && (path.Length == 1 || (found.FieldType == FieldType.Message && Has(found.MessageType, path[1..])));
}
