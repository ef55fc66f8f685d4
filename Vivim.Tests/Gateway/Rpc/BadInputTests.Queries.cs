using System.Net;
using System.Text.Json;
using Grpc.Core;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

public sealed partial class BadInputTests
{
    [Theory]
    [InlineData("soon")]
    [InlineData("1:")]
    [InlineData(":1")]
    [InlineData("1:2:3")]
    [InlineData("-1:0")]
    [InlineData("+1:0")]
    [InlineData(" 1:0")]
    [InlineData("18446744073709551616:0")]
    [InlineData("1:4294967296")]
    public Task A_cursor_that_is_none(string from) =>
        RefusesAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", new V1.SubscribeEventsRequest { From = from });

    [Theory]
    [InlineData("1000000:0")]
    [InlineData("18446744073709551615:4294967295")]
    public Task A_cursor_in_the_future(string from) =>
        RefusesAsync(StatusCode.OutOfRange, "CURSOR_IN_FUTURE", new V1.SubscribeEventsRequest { From = from });

    [Fact]
    public async Task A_cursor_beyond_its_blocks_last_event()
    {
        var height = (await nodes.Fast.Client.GetStatusAsync()).Height;
        await RefusesAsync(StatusCode.OutOfRange, "CURSOR_IN_FUTURE", new V1.SubscribeEventsRequest { From = $"{height}:4294967295" });
    }

    [Fact]
    public async Task Heights_that_are_no_longer_kept()
    {
        await Eventually.Async(async () => (await nodes.Fast.Client.GetStatusAsync()).OldestHeight > 1);

        await RefusesAsync(StatusCode.OutOfRange, "CURSOR_TOO_OLD", new V1.SubscribeEventsRequest { From = "1:0" });
        await RefusesAsync(StatusCode.OutOfRange, "CURSOR_TOO_OLD", new V1.SubscribeEventsRequest());
        await SeenRefusal.IsAsync(
            StatusCode.OutOfRange, "BLOCK_PRUNED", async () => await Chain.GetBlockAsync(new V1.GetBlockRequest { Height = 1 }));
        await SeenRefusal.IsAsync(StatusCode.OutOfRange, "BLOCK_PRUNED", async () =>
        {
            using var call = Chain.StreamBlocks(new V1.StreamBlocksRequest());
            await call.ResponseStream.MoveNext(CancellationToken.None);
        });

        using var error = new StringWriter();
        var exitCode = await new VivimCommand(new KeyStore("no-keys"), TextWriter.Null, error).RunAsync(
            ["chain", "verify", "--json", "--node", nodes.Fast.Grpc.OriginalString]);
        var told = JsonElement.Parse(error.ToString()).GetProperty("error");
        Assert.Equal((ExitCodes.Failure, "BLOCK_PRUNED"), (exitCode, told.GetProperty("reason").GetString()));
        Assert.Contains("name a node that has them with --node", told.GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Heights_that_are_not_there_yet()
    {
        await SeenRefusal.IsAsync(
            StatusCode.NotFound,
            "HEIGHT_IN_FUTURE",
            async () => await Chain.GetBlockAsync(new V1.GetBlockRequest { Height = ulong.MaxValue }));
        await SeenRefusal.IsAsync(StatusCode.OutOfRange, "HEIGHT_IN_FUTURE", async () =>
        {
            using var call = Chain.StreamBlocks(new V1.StreamBlocksRequest { FromHeight = ulong.MaxValue });
            await call.ResponseStream.MoveNext(CancellationToken.None);
        });
    }

    [Fact]
    public async Task Filters_that_are_none()
    {
        await RefusesAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", new V1.SubscribeEventsRequest { Types_ = { "followed" } });
        await RefusesAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", new V1.SubscribeEventsRequest { Types_ = { "" } });
        await RefusesAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", new V1.SubscribeEventsRequest { Authors = { "alice" } });
        await RefusesAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            new V1.SubscribeEventsRequest { Authors = { Enumerable.Repeat(Alice.Did.ToString(), 1_025) } });
    }

    [Theory]
    [InlineData("")]
    [InlineData("alice")]
    [InlineData("did:key:z")]
    [InlineData("did:vivim:b")]
    [InlineData("did:vivim:bäöü")]
    [InlineData("did:web:example.org")]
    [InlineData("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doKx")]
    [InlineData("did:vivim:BAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    public async Task A_did_that_is_none(string did)
    {
        await SeenRefusal.IsAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            async () => await Identity.GetIdentityAsync(new V1.GetIdentityRequest { Did = did }));
        await SeenRefusal.IsAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            async () => await Identity.GetAccountAsync(new V1.GetAccountRequest { Did = did }));
        await SeenRefusal.IsAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            async () => await Graph.GetEdgeAsync(new V1.GetEdgeRequest { Follower = Alice.Did.ToString(), Followee = did }));
        await SeenRefusal.IsAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            async () => await Graph.ListFollowersAsync(new V1.ListFollowersRequest { Did = did }));
    }

    [Fact]
    public Task A_did_key_where_only_the_registered_have_edges() =>
        SeenRefusal.IsAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", async () =>
            await Graph.GetEdgeAsync(new V1.GetEdgeRequest { Follower = Alice.KeyDid.ToString(), Followee = Alice.Did.ToString() }));

    [Theory]
    [InlineData("")]
    [InlineData("abc")]
    [InlineData("zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz")]
    public Task A_transaction_id_that_is_none(string id) =>
        SeenRefusal.IsAsync(
            StatusCode.InvalidArgument,
            "INVALID_ARGUMENT",
            async () => await Chain.GetTransactionAsync(new V1.GetTransactionRequest { Id = id }));

    [Fact]
    public async Task A_transaction_that_nobody_sent_is_unknown() =>
        Assert.Equal(
            V1.TransactionState.Unknown,
            (await Chain.GetTransactionAsync(new V1.GetTransactionRequest { Id = new string('0', 64) })).State);

    [Fact]
    public async Task Pages_that_are_too_large_and_tokens_that_are_none()
    {
        await RefusesAsync(new V1.ListFollowersRequest { PageSize = 1_001 });
        await RefusesAsync(new V1.ListFollowersRequest { PageSize = 101, Prove = true });
        await RefusesAsync(new V1.ListFollowersRequest { PageSize = uint.MaxValue });
        await RefusesAsync(new V1.ListFollowersRequest { PageToken = "next" });

        Task RefusesAsync(V1.ListFollowersRequest request)
        {
            request.Did = Alice.Did.ToString();
            return SeenRefusal.IsAsync(StatusCode.InvalidArgument, "INVALID_ARGUMENT", async () => await Graph.ListFollowersAsync(request));
        }
    }

    [Fact]
    public async Task Wrong_JSON_requests_have_the_fitting_HTTP_codes()
    {
        using var http = new HttpClient { BaseAddress = nodes.Fast.Http };
        using var noJson = new StringContent("{", null, "application/json");
        using var huge = new StringContent($"{{\"body\":\"{new string('A', 2 << 20)}\"}}", null, "application/json");
        // The node answers before it has read a body that is too large, and closes: a client that is still writing may not see the answer.
        http.DefaultRequestHeaders.ExpectContinue = true;

        using var refused = await http.GetAsync(new Uri("v1/identities/alice", UriKind.Relative));
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains(
            "\"reason\":\"INVALID_ARGUMENT\"",
            (await refused.Content.ReadAsStringAsync()).Replace(" ", "", StringComparison.Ordinal),
            StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(new Uri("v1/blocks/1000000", UriKind.Relative))).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(new Uri("v1/nothing", UriKind.Relative))).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await http.PostAsync(new Uri("v1/transactions", UriKind.Relative), noJson)).StatusCode);
        Assert.False((await http.PostAsync(new Uri("v1/transactions", UriKind.Relative), huge)).IsSuccessStatusCode);
    }
}
