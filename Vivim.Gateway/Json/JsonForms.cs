using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Microsoft.AspNetCore.Grpc.JsonTranscoding;
using Vivim.Gateway.Errors;

namespace Vivim.Gateway.Json;

/// <summary>Makes the transcoder keep to ProtoJSON (https://protobuf.dev/programming-guides/json/) where its defaults do not.</summary>
internal static class JsonForms
{
    /// <summary>Runs after the transcoder's own configuration, because the serializer is made from that.</summary>
    public static void AddJsonForms(this IServiceCollection services) => services.PostConfigure<GrpcJsonTranscodingOptions>(Configure);

    private static void Configure(GrpcJsonTranscodingOptions json)
    {
        json.TypeRegistry = RpcErrors.ErrorDetails;
        // JavaScript would round a number above 2^53.
        json.JsonSettings.WriteInt64sAsStrings = true;
        var serializer = SerializerOf(json);
        serializer.Converters.Insert(0, new AnyBase64());
        serializer.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
    }

    /// <summary>The transcoder has no public way to change how it reads. If it renames this property, no node starts.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_UnarySerializerOptions")]
    public static extern JsonSerializerOptions SerializerOf(GrpcJsonTranscodingOptions json);

    /// <summary>Reads standard and URL-safe base64, each with or without padding (RFC 4648 §4, §5). Writes the standard form.</summary>
    private sealed class AnyBase64 : JsonConverter<ByteString>
    {
        public override ByteString Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var urlSafe = reader.GetString()?.Replace('+', '-').Replace('/', '_');
            return Base64Url.IsValid(urlSafe)
                ? UnsafeByteOperations.UnsafeWrap(Base64Url.DecodeFromChars(urlSafe))
                : throw new JsonException("a field of bytes is not base64");
        }

        public override void Write(Utf8JsonWriter writer, ByteString value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue(value.Span);
    }
}
