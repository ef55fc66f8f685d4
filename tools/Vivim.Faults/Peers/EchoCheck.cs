using System.Security.Cryptography;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Peers;

/// <summary>Sends any number of bytes through an echo, and compares each one without keeping it.</summary>
internal static class EchoCheck
{
    private const int ChunkBytes = 64 << 10;

    /// <summary>A prime, so a lost, doubled or swapped frame shifts the pattern.</summary>
    private const int PeriodBytes = 1_000_003;

    private static readonly byte[] Period = RandomNumberGenerator.GetBytes(PeriodBytes);

    /// <summary>Holds a whole chunk from every place in the period.</summary>
    private static readonly byte[] Pattern = [.. Period, .. Period.AsSpan(0, ChunkBytes)];

    /// <param name="closeWrite">Ends the writing side of the stream.</param>
    /// <exception cref="FaultsException">Other bytes have come back.</exception>
    public static async Task Run(Stream stream, Action closeWrite, long bytes)
    {
        var (writing, buffer, at) = (Task.Run(Write), new byte[Math.Clamp(bytes, 1, ChunkBytes)], 0L);
        for (int count; (count = await stream.ReadAsync(buffer)) > 0; at += count)
        {
            if (!buffer.AsSpan(0, count).SequenceEqual(Pattern.AsSpan((int)(at % PeriodBytes), count)))
                throw new FaultsException($"the echo differs after byte {at}");
        }

        if (at != bytes) throw new FaultsException($"{at} bytes have come back, not {bytes}");
        await writing;

        async Task Write()
        {
            for (var sent = 0L; sent < bytes; sent += ChunkBytes)
                await stream.WriteAsync(Pattern.AsMemory((int)(sent % PeriodBytes), (int)Math.Min(ChunkBytes, bytes - sent)));
            closeWrite();
        }
    }
}
