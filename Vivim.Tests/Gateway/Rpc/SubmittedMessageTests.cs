using Google.Protobuf;
using Grpc.Core;
using Vivim.Gateway.Chain;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>How a stream of transactions is read.</summary>
public sealed class SubmittedMessageTests
{
    [Fact]
    public async Task A_message_is_counted_before_the_next_is_read_and_a_body_that_is_too_long_is_not_kept()
    {
        var stream = new Endless(TransactionEnvelope.MaxBodySize, TransactionEnvelope.MaxBodySize + 1);
        var room = new Queue<TaskCompletionSource<IDisposable>>([new(), new(), new()]);
        var wanted = new List<long>();
        var waiting = room.ToArray();
        await using var messages = SubmittedMessage.Read(stream, size =>
        {
            wanted.Add(size);
            return room.Dequeue().Task;
        }, CancellationToken.None).GetAsyncEnumerator();

        var first = messages.MoveNextAsync().AsTask();
        Assert.False(first.IsCompleted);
        Assert.Equal(1, stream.Taken);
        using var held = new MemoryStream();
        waiting[0].SetResult(held);
        Assert.True(await first);
        Assert.Equal((held, TransactionEnvelope.MaxBodySize), (messages.Current.Held, messages.Current.Envelope!.Body.Length));

        waiting[1].SetResult(held);
        Assert.True(await messages.MoveNextAsync());
        Assert.Equal((null, RefusalReason.TooLarge), (messages.Current.Envelope, messages.Current.Refusal!.Reason));
        Assert.Equal([TransactionEnvelope.MaxBodySize + SubmittedMessage.BesideBody, SubmittedMessage.BesideBody], wanted);

        waiting[2].SetException(ErrorReason.NotReady.Because());
        await Assert.ThrowsAsync<CallRefusedException>(async () => await messages.MoveNextAsync());
    }

    [Theory]
    [InlineData(80_000, 64)]
    [InlineData(32, 80_000)]
    public void A_signer_or_a_signature_that_is_too_long_is_not_kept(int signerBytes, int signatureBytes)
    {
        var message = SubmittedMessage.Of(Signed(0, signerBytes, signatureBytes));
        Assert.Equal((null, RefusalReason.Malformed), (message.Envelope, message.Refusal!.Reason));
    }

    private static SignedTransaction Signed(int bodyBytes, int signerBytes = 32, int signatureBytes = 64) => new()
    {
        Body = ByteString.CopyFrom(new byte[bodyBytes]),
        Signer = ByteString.CopyFrom(new byte[signerBytes]),
        Signature = ByteString.CopyFrom(new byte[signatureBytes]),
    };

    /// <summary>Always has another message, with bodies of these lengths in turn.</summary>
    private sealed class Endless(params IReadOnlyList<int> lengths) : IAsyncStreamReader<SubmitRequest>
    {
        public int Taken { get; private set; }

        public SubmitRequest Current { get; private set; } = new();

        public Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = new SubmitRequest { Transaction = Signed(lengths[Taken % lengths.Count]) };
            Taken++;
            return Task.FromResult(true);
        }
    }
}
