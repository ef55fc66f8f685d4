using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using FsCheck;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Reflection.V1Alpha;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Gateway.Limits;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Limits;

/// <summary>What is counted of a caller's bytes before they are a call.</summary>
public sealed class InputTests
{
    private const byte Data = 0, Headers = 1, Reset = 3, EndStream = 1;

    private static readonly byte[] Preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];

    [SeededProperty]
    public void Streams_are_counted_wherever_the_bytes_are_cut(byte[] payloadLengths, PositiveInt cut)
    {
        var book = new StreamBook();
        var frames = payloadLengths.SelectMany((length, i) =>
            RawCaller.Frame(Headers, 0, (2 * i) + 1, [.. Enumerable.Repeat(Headers, length)]));
        var found = Preface.Concat(frames).Chunk(cut.Get).Sum(part => book.Read(new ReadOnlySequence<byte>(part), TimeSpan.Zero));
        Assert.Equal(payloadLengths.Length, found);
        Assert.Equal(payloadLengths.Length, book.Kept);
    }

    [Theory]
    [InlineData(Data, EndStream, 1)]
    [InlineData(Reset, 0, 1)]
    [InlineData(Data, 0, 100)]
    public void A_stream_counts_until_its_call_and_its_request_are_over_or_the_server_drops_it(byte type, byte flags, int kept)
    {
        var book = new StreamBook();
        book.Read(new ReadOnlySequence<byte>(Preface), TimeSpan.Zero);
        for (var id = 1; id < 200; id += 2)
        {
            byte[] request = [.. RawCaller.Frame(Headers, 0, id, []), .. RawCaller.Frame(type, flags, id, [])];
            book.Read(new ReadOnlySequence<byte>(request), TimeSpan.Zero);
            book.BeginCall(id);
            if (id < 199) Answer(book, id);
        }

        book.Sweep(StreamBook.Linger);
        Assert.Equal(kept, book.Kept);
        book.Sweep(2 * StreamBook.Linger);
        Assert.Equal(1, book.Kept);
    }

    [Fact]
    public async Task Streams_count_as_long_as_their_answers_cannot_be_written()
    {
        var (book, socket) = (new StreamBook(), new Pipe());
        var write = new WatchedOutput(socket.Writer, _ => { }, isClogged => book.IsClogged = isClogged).WriteAsync(new byte[1 << 20])
            .AsTask();
        book.Read(new ReadOnlySequence<byte>(Preface), TimeSpan.Zero);
        for (var id = 1; id < 200; id += 2)
        {
            book.Read(new ReadOnlySequence<byte>(RawCaller.Frame(Headers, EndStream, id, [])), TimeSpan.Zero);
            Answer(book, id);
            book.Sweep(id * StreamBook.Linger);
        }

        Assert.Equal(100, book.Kept);
        await socket.Reader.CompleteAsync();
        await write;
        book.Sweep(200 * StreamBook.Linger);
        book.Sweep(201 * StreamBook.Linger);
        Assert.Equal(0, book.Kept);
    }

    [Theory]
    [InlineData(65_534, 0, 1)]
    [InlineData(65_535, 0, 100)]
    [InlineData(65_535, 1, 1)]
    public void Streams_count_as_long_as_the_connections_window_is_shut(int sent, byte increment, int kept)
    {
        var book = new StreamBook();
        new WatchedOutput(new Pipe().Writer, book.Write, _ => { }).Write(RawCaller.Frame(Data, 0, 1, new byte[sent]));
        byte[] start = [.. Preface, .. RawCaller.Frame(Frame.WindowUpdate, 0, 0, [0, 0, 0, increment])];
        foreach (var part in start.Chunk(1)) book.Read(new ReadOnlySequence<byte>(part), TimeSpan.Zero);
        for (var id = 1; id < 200; id += 2)
        {
            book.Sweep(id * StreamBook.Linger);
            book.Read(new ReadOnlySequence<byte>(RawCaller.Frame(Headers, EndStream, id, [])), TimeSpan.Zero);
            Answer(book, id);
        }

        Assert.Equal(kept, book.Kept);
    }

    [Theory]
    [InlineData(0, 100)]
    [InlineData(EndStream, 1)]
    public void A_stream_counts_until_the_end_of_its_answer_is_written(byte flags, int kept)
    {
        var book = new StreamBook();
        book.Read(new ReadOnlySequence<byte>(Preface), TimeSpan.Zero);
        for (var id = 1; id < 200; id += 2)
        {
            book.Sweep(id * StreamBook.Linger);
            book.Read(new ReadOnlySequence<byte>(RawCaller.Frame(Headers, EndStream, id, [])), TimeSpan.Zero);
            book.EndCall(id, TimeSpan.Zero);
            book.Write(RawCaller.Frame(Headers, flags, id, []));
        }

        Assert.Equal(kept, book.Kept);
    }

    [Theory]
    [InlineData(1, 60_000, 0, false)]
    [InlineData(6_000, 1, 0, true)]
    [InlineData(6_000, 1, 1 << 30, true)]
    public async Task Many_small_frames_cost_more_than_their_bytes_and_no_refund_pays_for_them(
        int frames, int bytes, int refund, bool pauses)
    {
        var (clock, socket) = (new FakeTimeProvider(), new Pipe());
        await using var connection = new DefaultConnectionContext { Transport = new Ends(socket.Reader, new Pipe().Writer) };
        var address = CallerAddress.Of(IPAddress.Parse("192.0.2.1"));
        connection.Features.Set(new ConnectionPlace(address, TimeSpan.Zero, () => { }));
        using var tally = new LimitTally();
        var limiter = new InputLimiter(TestSettings.Of().Limits, tally, clock);
        await limiter.Serve(connection, HttpProtocols.Http2, async served =>
        {
            var (input, frame) = (served.Transport.Input, RawCaller.Frame(Data, 0, 1, new byte[bytes]));
            await socket.Writer.WriteAsync(Preface.Concat(Enumerable.Repeat(frame, frames).SelectMany(all => all)).ToArray());
            input.AdvanceTo((await input.ReadAsync()).Buffer.End);
            limiter.Refund(address, refund);
            await socket.Writer.WriteAsync(frame);
            Assert.Equal(pauses, !input.ReadAsync().AsTask().IsCompleted);
        });
    }

    /// <summary>An address may be 1 MiB ahead of its pace.</summary>
    [Fact]
    public void Small_messages_of_a_stream_cost_more_than_their_bytes()
    {
        Assert.InRange(ReadBeforePause(new SubmitRequest()), 4_000, 4_200);
        Assert.InRange(ReadBeforePause(new ServerReflectionRequest { ListServices = "" }), 250, 260);
        Assert.Equal(10_000, ReadBeforePause(new SubmitRequest { Transaction = new() { Body = ByteString.CopyFrom(new byte[256]) } }));

        static int ReadBeforePause<T>(T message)
        {
            using var tally = new LimitTally();
            var http = new DefaultHttpContext();
            http.Features.Set(new ConnectionPlace(CallerAddress.Of(IPAddress.Parse("192.0.2.1")), TimeSpan.Zero, () => { }));
            var input = new InputLimiter(TestSettings.Of().Limits, tally, new FakeTimeProvider());
            var requests = new MessageLimiter.PacedRequests<T>(new Repeated<T>(message), input, http);
            return Enumerable.Range(0, 10_000).TakeWhile(_ => requests.MoveNext(CancellationToken.None).IsCompleted).Count();
        }
    }

    [Fact]
    public async Task A_connection_keeps_its_place_until_its_socket_is_closed_and_is_ended_where_nobody_reads_its_last_bytes()
    {
        var (clock, settings) = (new FakeTimeProvider(), TestSettings.Of().Limits);
        using var tally = new LimitTally();
        var limiter =
            new ConnectionLimiter(settings, new BytesInFlight(1 << 20, clock), tally, clock, NullLogger<ConnectionLimiter>.Instance);
        var ends = new Ends(new Pipe().Reader, new Pipe().Writer);
        await using var connection = new DefaultConnectionContext { Transport = ends };
        connection.Features.Set<IMemoryPoolFeature>(ends);

        var serving = limiter.Serve(connection, _ => Task.CompletedTask);
        Assert.Equal(1, limiter.Count);
        clock.Advance(settings.StalledAfter);
        await serving.WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(0, limiter.Count);
        await Eventually.Async(() => Task.FromResult(connection.ConnectionClosed.IsCancellationRequested));
    }

    [Fact]
    public async Task An_address_that_sends_too_fast_waits_and_no_other_does()
    {
        var clock = new FakeTimeProvider();
        var pace = new ReadingPace(1_000, clock);
        var (flood, other) = (CallerAddress.Of(IPAddress.Parse("192.0.2.1")), CallerAddress.Of(IPAddress.Parse("192.0.2.2")));
        clock.Advance(TimeSpan.FromHours(1));
        pace.Charge(flood, 2_000);
        pace.Charge(other, 200);
        pace.Sweep();
        Assert.True(pace.Wait(other, CancellationToken.None).AsTask().IsCompletedSuccessfully);

        using var closed = new CancellationTokenSource();
        var (stays, leaves) = (pace.Wait(flood, CancellationToken.None).AsTask(), pace.Wait(flood, closed.Token).AsTask());
        await closed.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaves.WaitAsync(TimeSpan.FromSeconds(30)));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(stays.IsCompleted);
        clock.Advance(TimeSpan.FromSeconds(1));
        await stays.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static void Answer(StreamBook book, int id)
    {
        book.EndCall(id, TimeSpan.Zero);
        book.Write(RawCaller.Frame(Headers, EndStream, id, []));
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe, IMemoryPoolFeature
    {
        public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;
    }

    private sealed record Repeated<T>(T Current) : IAsyncStreamReader<T>
    {
        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(true);
    }
}
