using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>Every wrong input has a canonical code, a reason and a sentence, and leaves the node at work.</summary>
[SystemTest(SystemPart.Node)]
public sealed partial class BadInputTests(SmallNodes nodes) : IClassFixture<SmallNodes>, IAsyncLifetime
{
    private const ulong Free = 3;

    private V1.Chain.ChainClient Chain => new(nodes.Fast.Channel);

    private V1.Identity.IdentityClient Identity => new(nodes.Fast.Channel);

    private V1.Graph.GraphClient Graph => new(nodes.Fast.Channel);

    private Person Alice => nodes.Alice;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>After each test, whatever was sent: both nodes are ready.</summary>
    public async ValueTask DisposeAsync()
    {
        Assert.True(await nodes.Fast.IsReadyAsync());
        Assert.True(await nodes.Stalled.IsReadyAsync());
    }

    [Fact]
    public Task A_body_above_4096_bytes() =>
        RefusesAsync(StatusCode.InvalidArgument, "TOO_LARGE", new V1.SignedTransaction
        {
            Body = ByteString.CopyFrom(new byte[4_097]),
            Signer = ByteString.CopyFrom(new byte[32]),
            Signature = ByteString.CopyFrom(new byte[64]),
        });

    [Fact]
    public async Task A_transaction_that_is_none()
    {
        var good = Alice.Sign(Alice.Following(Alice.Did, Free)).ToMessage();

        await RefusesAsync(StatusCode.InvalidArgument, "MALFORMED", (V1.SignedTransaction?)null);
        await RefusesAsync(StatusCode.InvalidArgument, "MALFORMED", new V1.SignedTransaction());
        await RefusesAsync(
            StatusCode.InvalidArgument, "MALFORMED", new V1.SignedTransaction(good) { Signer = ByteString.CopyFrom(new byte[31]) });
        await RefusesAsync(
            StatusCode.InvalidArgument, "MALFORMED", new V1.SignedTransaction(good) { Signature = ByteString.CopyFrom(new byte[65]) });
        await RefusesAsync(StatusCode.InvalidArgument, "MALFORMED", new V1.SignedTransaction(good) { Body = ByteString.CopyFrom(0xff) });
        await RefusesAsync(StatusCode.InvalidArgument, "MALFORMED", new V1.TransactionBody
        {
            ChainId = nodes.FastChain,
            Sender = "did:vivim:bäöü",
            Follow = new V1.Follow { Followee = "did:key:zäöü" },
        });
        await RefusesAsync(
            StatusCode.InvalidArgument,
            "MALFORMED",
            new V1.SignedTransaction(good) { Body = ByteString.CopyFrom([.. good.Body, .. "\x28\0"u8]) });
    }

    [Fact]
    public async Task Random_and_mutated_bytes_are_refused_one_by_one_for_reasons_that_fit()
    {
        var random = new Random(1);
        var good = Alice.Sign(Alice.Following(Alice.Did, Free)).ToMessage();
        var wrong = Enumerable.Range(0, 300).Select(_ => Noise(random)).Concat(Enumerable.Range(0, 600).Select(_ => Mutation(random, good)))
            .Append(new V1.SignedTransaction(good) { Body = ByteString.CopyFrom(0xfa, 0x7f, 0) }).ToList();
        using var call = Chain.SubmitMany();
        var sending = Task.Run(async () =>
        {
            foreach (var transaction in wrong) await call.RequestStream.WriteAsync(new V1.SubmitRequest { Transaction = transaction });
            await call.RequestStream.CompleteAsync();
        });

        var answers = await call.ResponseStream.ReadAllAsync().ToListAsync();

        await sending;
        Assert.Equal(wrong.Count, answers.Count);
        string[] fitting = ["MALFORMED", "UNKNOWN_ACTION", "WRONG_CHAIN", "BAD_SIGNATURE"];
        Assert.All(answers, answer => Assert.Contains(answer.Refused?.Reason, fitting));
        Assert.All(answers, answer => Assert.Contains(' ', answer.Refused.Message));
        Assert.True(fitting.All(reason => answers.Any(answer => answer.Refused.Reason == reason)), "the mutations reach every check");
    }

    [Fact]
    public Task A_transaction_for_another_chain()
    {
        var body = Alice.Following(Alice.Did, Free);
        body.ChainId = "somewhere-else";
        return RefusesAsync(StatusCode.InvalidArgument, "WRONG_CHAIN", body);
    }

    [Fact]
    public Task A_signature_that_does_not_verify()
    {
        var message = Alice.Sign(Alice.Following(Alice.Did, Free)).ToMessage();
        var signature = message.Signature.ToByteArray();
        signature[10] ^= 1;
        message.Signature = ByteString.CopyFrom(signature);
        return RefusesAsync(StatusCode.InvalidArgument, "BAD_SIGNATURE", message);
    }

    [Fact]
    public Task A_key_of_small_order_whose_signature_every_message_has()
    {
        // The neutral element: R = A = 1 and S = 0 satisfy the equation for any message, where the key is not looked at.
        byte[] neutral = [1, .. new byte[31]];
        var did = Did.OfKey(new PublicKey(neutral)).ToString();
        var body = new V1.TransactionBody
        {
            ChainId = nodes.FastChain,
            Sender = did,
            ExpiryHeight = 1_000,
            RegisterIdentity = new V1.RegisterIdentity { SigningKey = did, RotationKeys = { did } },
        };
        return RefusesAsync(StatusCode.InvalidArgument, "BAD_SIGNATURE", new V1.SignedTransaction
        {
            Body = body.ToByteString(),
            Signer = ByteString.CopyFrom(neutral),
            Signature = ByteString.CopyFrom([.. neutral, .. new byte[32]]),
        });
    }

    [Fact]
    public Task A_nonce_that_is_used_with_other_bytes()
    {
        var body = Alice.Registration();
        body.ExpiryHeight++;
        return RefusesAsync(StatusCode.FailedPrecondition, "NONCE_STALE", body);
    }

    [Fact]
    public async Task An_expiry_in_the_past_or_too_far_ahead()
    {
        var past = Alice.Following(Alice.Did, Free);
        past.ExpiryHeight = 1;
        var far = Alice.Following(Alice.Did, Free);
        far.ExpiryHeight = ulong.MaxValue;

        await RefusesAsync(StatusCode.FailedPrecondition, "EXPIRED", past);
        await RefusesAsync(StatusCode.InvalidArgument, "EXPIRY_TOO_FAR", far);
    }

    [Fact]
    public Task A_fee_without_the_tokens()
    {
        var body = Alice.Following(Alice.Did, Free);
        body.Fee = 1;
        return RefusesAsync(StatusCode.FailedPrecondition, "BALANCE_TOO_LOW", body);
    }

    [Fact]
    public async Task An_action_this_version_does_not_know()
    {
        var none = Alice.Following(Alice.Did, Free);
        none.ClearAction();
        // Field 2047 of the oneof to come, with an empty message.
        byte[] unknown = [.. none.ToByteArray(), 0xfa, 0x7f, 0];

        await RefusesAsync(StatusCode.InvalidArgument, "MALFORMED", none);
        await RefusesAsync(StatusCode.Unimplemented, "UNKNOWN_ACTION", new V1.SignedTransaction
        {
            Body = ByteString.CopyFrom(unknown),
            Signer = ByteString.CopyFrom(Alice.Key.PublicKey.Bytes),
            Signature = ByteString.CopyFrom(Alice.Key.Sign(SigningDomain.Transaction.Frame(nodes.FastChain, unknown)).Bytes),
        });
    }

    [Fact]
    public async Task A_sender_or_signer_without_the_right()
    {
        var stranger = Person.Generate(nodes.FastChain);
        var asKey = stranger.Following(Alice.Did, 0);
        asKey.Sender = stranger.KeyDid.ToString();

        await RefusesAsync(StatusCode.FailedPrecondition, "SENDER_UNKNOWN", stranger.Sign(stranger.Following(Alice.Did, 0)).ToMessage());
        await RefusesAsync(StatusCode.FailedPrecondition, "SENDER_UNKNOWN", stranger.Sign(asKey).ToMessage());
        await RefusesAsync(
            StatusCode.PermissionDenied, "SIGNER_NOT_AUTHORIZED", stranger.Sign(Alice.Following(stranger.Did, Free)).ToMessage());
    }

    [Fact]
    public async Task More_actions_than_the_quota()
    {
        var nonce = (await nodes.Fast.Client.GetAccountAsync(Alice.Did)).Nonce;

        // A window may end in between, but not twice.
        var refusal = await FirstRefusalAsync(SmallNodes.Quota * 2, i =>
            Alice.Sign(i % 2 == 0 ? Alice.Following(Alice.Did, nonce + i) : Alice.Unfollowing(Alice.Did, nonce + i)));

        Assert.Equal((StatusCode.ResourceExhausted, "QUOTA_EXCEEDED"), (refusal.Code, refusal.Reason));
        Assert.Equal(0U, (await nodes.Fast.Client.GetAccountAsync(Alice.Did)).QuotaLeft);
    }

    [Fact]
    public async Task More_registrations_than_the_chain_takes()
    {
        // Of so small a window each partition gives an address one at a time; a window may end in between.
        var reasons = new HashSet<string>();
        for (var i = 0; i < 1_000 && !reasons.Contains("REGISTRATIONS_EXCEEDED"); i++)
        {
            var person = Person.Generate(nodes.FastChain);
            var call = Chain.SubmitAsync(new V1.SubmitRequest { Transaction = person.Sign(person.Registration()).ToMessage() });
            if (await Record.ExceptionAsync(() => call.ResponseAsync) is null) continue;
            var refusal = await SeenRefusal.OfAsync(() => call.ResponseAsync);
            reasons.Add(refusal.Reason);
            Assert.Equal(StatusCode.ResourceExhausted, refusal.Code);
            Assert.Matches(@"send again in \d+ slots$", refusal.Message);
            Assert.True(refusal.Metadata.RetryHeight > 0);
        }

        Assert.Contains("REGISTRATIONS_EXCEEDED", reasons);
        Assert.Subset(new HashSet<string>(["REGISTRATIONS_EXCEEDED", "REGISTRATIONS_LIMITED"]), reasons);
    }

    [Fact]
    public async Task Nonces_quota_and_places_that_what_waits_has_taken()
    {
        var chain = new V1.Chain.ChainClient(nodes.Stalled.Channel);
        var dora = Person.Generate(nodes.StalledChain);
        for (var nonce = 0UL; nonce < SmallNodes.Quota; nonce++)
            Assert.Equal(V1.TransactionState.Pending, (await SubmitAsync(dora.Sign(dora.Registration(nonce)))).State);
        var conflict = dora.Registration();
        conflict.ExpiryHeight++;

        await SeenRefusal.IsAsync(StatusCode.AlreadyExists, "NONCE_CONFLICT", () => SubmitAsync(dora.Sign(conflict)));
        await SeenRefusal.IsAsync(StatusCode.ResourceExhausted, "NONCE_TOO_FAR", () => SubmitAsync(dora.Sign(dora.Registration(1_024))));
        await SeenRefusal.IsAsync(StatusCode.ResourceExhausted, "QUOTA_EXCEEDED", () => SubmitAsync(dora.Sign(dora.Registration(1_023))));
        await SeenRefusal.IsAsync(StatusCode.ResourceExhausted, "POOL_FULL", async () =>
        {
            for (var i = 0; i <= SmallNodes.Places; i++)
            {
                var person = Person.Generate(nodes.StalledChain);
                await SubmitAsync(person.Sign(person.Registration()));
            }
        });
        Assert.Equal(V1.TransactionState.Pending, (await SubmitAsync(dora.Sign(dora.Registration()))).State);

        Task<V1.SubmitResponse> SubmitAsync(TransactionEnvelope envelope) =>
            chain.SubmitAsync(new V1.SubmitRequest { Transaction = envelope.ToMessage() }).ResponseAsync;
    }

    [Fact]
    public async Task A_message_above_the_limit_of_the_transport()
    {
        var huge = new V1.SubmitRequest { Transaction = new V1.SignedTransaction { Body = ByteString.CopyFrom(new byte[2 << 20]) } };
        // A write that the node cuts short can cost the whole connection (STREAM_CLOSED), so no other call shares it.
        using var channel = GrpcChannel.ForAddress(nodes.Fast.Grpc);
        using var call = new V1.Chain.ChainClient(channel).SubmitMany();

        var single = await Assert.ThrowsAsync<RpcException>(async () => await Chain.SubmitAsync(huge));
        // The node ends the call during the write, which HttpClient may then never finish.
        var answer = call.ResponseStream.MoveNext(CancellationToken.None);
        await Task.WhenAny(call.RequestStream.WriteAsync(huge), answer);
        var streamed = await Assert.ThrowsAsync<RpcException>(() => answer);

        // The transport refuses it before any service sees it.
        Assert.Equal((StatusCode.ResourceExhausted, StatusCode.ResourceExhausted), (single.StatusCode, streamed.StatusCode));
        Assert.Contains("exceeds the maximum", single.Status.Detail, StringComparison.Ordinal);
    }

    private static V1.SignedTransaction Noise(Random random)
    {
        var (body, signer, signature) = (new byte[random.Next(400)], new byte[32], new byte[64]);
        random.NextBytes(body);
        random.NextBytes(signer);
        random.NextBytes(signature);
        return new V1.SignedTransaction
        {
            Body = ByteString.CopyFrom(body),
            Signer = ByteString.CopyFrom(signer),
            Signature = ByteString.CopyFrom(signature),
        };
    }

    /// <summary>One bit of a good transaction changed, or its body cut, or doubled.</summary>
    private static V1.SignedTransaction Mutation(Random random, V1.SignedTransaction good)
    {
        var part = random.Next(5);
        if (part == 3)
            return new V1.SignedTransaction(good) { Body = ByteString.CopyFrom(good.Body.Span[..random.Next(good.Body.Length)]) };
        if (part == 4) return new V1.SignedTransaction(good) { Body = ByteString.CopyFrom([.. good.Body, .. good.Body]) };
        var bytes = (part == 0 ? good.Signature : part == 1 ? good.Signer : good.Body).ToByteArray();
        bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
        var changed = ByteString.CopyFrom(bytes);
        return part switch
        {
            0 => new V1.SignedTransaction(good) { Signature = changed },
            1 => new V1.SignedTransaction(good) { Signer = changed },
            _ => new V1.SignedTransaction(good) { Body = changed },
        };
    }

    /// <summary>Submits, each after the receipt of the one before, until one is refused.</summary>
    private async Task<SeenRefusal> FirstRefusalAsync(
        int atMost, Func<ulong, TransactionEnvelope> make) => await SeenRefusal.OfAsync(async () =>
    {
        for (var i = 0UL; i <= (ulong)atMost; i++)
        {
            var envelope = make(i);
            await Chain.SubmitAsync(new V1.SubmitRequest { Transaction = envelope.ToMessage() });
            await nodes.Fast.Client.AwaitReceiptAsync(envelope.IdOn(nodes.FastChain));
        }
    });

    private Task RefusesAsync(StatusCode code, string reason, V1.TransactionBody byAlice) =>
        RefusesAsync(code, reason, Alice.Sign(byAlice).ToMessage());

    private Task RefusesAsync(StatusCode code, string reason, V1.SignedTransaction? transaction) =>
        SeenRefusal.IsAsync(code, reason, async () => await Chain.SubmitAsync(new V1.SubmitRequest { Transaction = transaction }));

    private Task RefusesAsync(
        StatusCode code, string reason, V1.SubscribeEventsRequest request) => SeenRefusal.IsAsync(code, reason, async () =>
    {
        using var call = Chain.SubscribeEvents(request);
        await call.ResponseStream.MoveNext(CancellationToken.None);
    });
}
