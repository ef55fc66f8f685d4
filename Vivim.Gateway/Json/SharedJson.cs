using System.Runtime.CompilerServices;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Grpc.JsonTranscoding;
using Microsoft.Extensions.Options;

namespace Vivim.Gateway.Json;

/// <summary>Serializes a message that many calls share only once. For a page of posts, that is the larger part of a call.</summary>
internal static class SharedJson
{
    /// <summary>A text lives as long as its message, so it needs no bound of its own.</summary>
    private static readonly ConditionalWeakTable<IMessage, byte[]> Texts = [];

    /// <summary>Answers a call with a message that nobody changes, in the bytes that the transcoder would write.</summary>
    /// <returns>An empty message for the transcoder, whose output is discarded.</returns>
    public static async Task<T> Answer<T>(HttpContext http, T message)
        where T : IMessage, new()
    {
        if (!Texts.TryGetValue(message, out var text))
        {
            var options = http.RequestServices.GetRequiredService<IOptions<GrpcJsonTranscodingOptions>>().Value;
            text = JsonSerializer.SerializeToUtf8Bytes(message, JsonForms.SerializerOf(options));
            Texts.TryAdd(message, text);
        }

        http.Response.ContentType = "application/json; charset=utf-8";
        await http.Response.Body.WriteAsync(text, http.RequestAborted);
        http.Response.Body = Stream.Null;
        return new T();
    }
}
