using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Grpc.JsonTranscoding;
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
        var route = http.GetEndpoint()!.Metadata.GetRequiredMetadata<GrpcJsonTranscodingMetadata>();
        var (method, request) = (route.MethodDescriptor.Name, route.MethodDescriptor.InputType);
        // A field that the path or the body gives is not read from the query.
        var fields = request.Fields.InDeclarationOrder()
            .Where(field => route.HttpRule.Body != "*" && route.HttpRule.Body != field.Name && !IsInPath(field))
            .SelectMany(ListNames)
            .ToList();
        foreach (var (name, values) in http.Request.Query)
        {
            if (fields.Find(one => one.Name == name || one.JsonName == name).Field is not { } field)
            {
                var known = string.Join(", ", fields.Select(one => one.JsonName).DefaultIfEmpty("none"));
                return ErrorReason.RequestMalformed.Because($"the query of {method} has no field '{name}'; its fields are: {known}");
            }

            if (values.Select(value => FormMissedBy(value, field.FieldType)).OfType<string>().FirstOrDefault() is { } form)
                return ErrorReason.RequestMalformed.Because($"the field '{name}' must be {form}");
        }

        return null;

        bool IsInPath(FieldDescriptor field) => http.Request.RouteValues.ContainsKey(field.Name);
    }

    /// <summary>A query gives the fields of a message one by one, as in <c>filter.key</c>.</summary>
    private static IEnumerable<(string Name, string JsonName, FieldDescriptor Field)> ListNames(FieldDescriptor field)
    {
        if (field is not { FieldType: FieldType.Message, IsRepeated: false })
            return [(field.Name, field.JsonName, field)];
        return field.MessageType.Fields.InDeclarationOrder()
            .Select(inner => ($"{field.Name}.{inner.Name}", $"{field.JsonName}.{inner.JsonName}", inner));
    }

    /// <summary>The transcoder refuses these values too, but does not name their field.</summary>
    private static string? FormMissedBy(string? value, FieldType type) => type switch
    {
        FieldType.Bool when !bool.TryParse(value, out _) => "true or false",
        FieldType.UInt32 when !uint.TryParse(value, out _) => $"a whole number from 0 to {uint.MaxValue}",
        FieldType.UInt64 when !ulong.TryParse(value, out _) => $"a whole number from 0 to {ulong.MaxValue}",
        FieldType.Int64 when !long.TryParse(value, out _) => "a whole number",
        _ => null,
    };
}
