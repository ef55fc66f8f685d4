using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;

namespace Vivim.Tests.SamplePart;

internal sealed class TallyService(Offered<ITallies> tallies) : V1.Tally.TallyBase
{
    public override async Task<V1.RaiseResponse> Raise(V1.RaiseRequest request, ServerCallContext context) =>
        new() { Total = await tallies.Value.Raise(context.Caller().Name, context.CancellationToken) };
}
