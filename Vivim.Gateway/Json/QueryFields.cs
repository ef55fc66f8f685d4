using Google.Protobuf.Reflection;
using Grpc.AspNetCore.Server;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Json;

/// <summary>
/// Refuses a JSON call whose query names a field that its request does not have, or gives it an impossible value.
/// The transcoder would ignore an unknown field, and so answer <c>?Prove=true</c> without a proof.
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
        var fields = request.Fields.InDeclarationOrder();
        foreach (var (name, values) in http.Request.Query)
        {
            if (Find(request, name.Split('.')) is not { } field)
            {
                var known = string.Join(", ", fields.Select(one => one.JsonName).DefaultIfEmpty("none"));
                return ErrorReason.RequestMalformed.Because($"{method.Name} has no field '{name}'; its fields are: {known}");
            }

            if (values.Select(value => FormMissedBy(value, field.FieldType)).OfType<string>().FirstOrDefault() is { } form)
                return ErrorReason.RequestMalformed.Because($"the field '{name}' must be {form}");
        }

        return null;
    }

    /// <summary>The transcoder refuses these values too, but does not name their field.</summary>
    private static string? FormMissedBy(string? value, FieldType type) => type switch
    {
        FieldType.Bool when !bool.TryParse(value, out _) => "true or false",
        FieldType.UInt32 when !uint.TryParse(value, out _) => $"a whole number from 0 to {uint.MaxValue}",
        FieldType.UInt64 when !ulong.TryParse(value, out _) => $"a whole number from 0 to {ulong.MaxValue}",
        _ => null,
    };

    private static FieldDescriptor? Find(MessageDescriptor message, string[] path) =>
        message.Fields.InDeclarationOrder().FirstOrDefault(field => field.Name == path[0] || field.JsonName == path[0]) switch
        {
            var field when path.Length == 1 => field,
            { FieldType: FieldType.Message } parent => Find(parent.MessageType, path[1..]),
            _ => null,
        };
}
