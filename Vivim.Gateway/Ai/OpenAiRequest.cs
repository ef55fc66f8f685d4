using Microsoft.AspNetCore.Http.Features;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Ai;

/// <summary>Reads the body of an authenticated call, and holds its memory until the call is over.</summary>
internal sealed class OpenAiRequest(HttpContext http, AiMemory memory, InputLimiter input) : IDisposable
{
    /// <summary>Room for a photo of 20 MB in base64.</summary>
    public const int MaxBytes = 32 << 20;

    /// <summary>
    /// Most clients see a refusal only if they could send their whole request, so this much is read and dropped.
    /// </summary>
    public const int MaxDrainedBytes = 4 * MaxBytes;

    /// <summary>A request is held as it has come, and its texts again for a translation.</summary>
    private const int MemoryPerByte = 2;

    private const int FirstBufferBytes = 16 << 10;

    private readonly CallerAddress address = http.Features.GetRequiredFeature<Caller>().Address;
    private long held;

    /// <exception cref="CallRefusedException">MESSAGE_TOO_LARGE, ANSWERS_LIMITED or CALL_CANCELLED.</exception>
    public async Task<ReadOnlyMemory<byte>> Read()
    {
        try
        {
            try
            {
                return await ReadBody();
            }
            catch (CallRefusedException) when (http.Request.Headers.Expect.Count == 0)
            {
                await Drain();
                throw;
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            throw e is BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }
                ? TooLarge()
                : ErrorReason.CallCancelled.Because("the request broke off");
        }
    }

    /// <summary>Waits for more memory.</summary>
    /// <exception cref="CallRefusedException">ANSWERS_LIMITED.</exception>
    public async ValueTask Hold(long bytes)
    {
        if (bytes > 0) held += await memory.Take(address, bytes, http.RequestAborted);
    }

    public void Dispose()
    {
        if (held > 0) memory.Give(address, held);
    }

    private static CallRefusedException TooLarge() =>
        ErrorReason.MessageTooLarge.Because(
            $"a request has at most {MaxBytes} bytes", ErrorMetadata.OfLimit(MaxBytes, "bytes"));

    private async Task<ReadOnlyMemory<byte>> ReadBody()
    {
        var declared = http.Request.ContentLength;
        if (declared > MaxBytes) throw TooLarge();

        // One byte more than the body, so that a read shows its end.
        var buffer = await Grow([], (int)(declared + 1 ?? FirstBufferBytes));
        var length = 0;
        while (await ReadSome(buffer.AsMemory(length)) is var read and > 0)
        {
            length += read;
            if (length > MaxBytes) throw TooLarge();
            if (length == buffer.Length) buffer = await Grow(buffer, Math.Min(MaxBytes + 1, 4 * length));
        }

        return buffer.AsMemory(0, length);
    }

    private async ValueTask<byte[]> Grow(byte[] buffer, int size)
    {
        await Hold((long)MemoryPerByte * (size - buffer.Length));
        var larger = GC.AllocateUninitializedArray<byte>(size);
        buffer.CopyTo(larger, 0);
        return larger;
    }

    /// <summary>Beyond its first bytes, the body goes at the pace of an upload.</summary>
    private async ValueTask<int> ReadSome(Memory<byte> into)
    {
        var read = await http.Request.Body.ReadAsync(into, http.RequestAborted);
        if (read < ReadingPace.CallBytes) return read;
        input.Refund(CallSource.PayerOf(http), read);
        await memory.Pace(address, read, http.RequestAborted);
        return read;
    }

    private async Task Drain()
    {
        var dropped = new byte[4 * FirstBufferBytes];
        while (await ReadSome(dropped) > 0)
        {
            // The server ends the read beyond MaxDrainedBytes.
        }
    }
}
