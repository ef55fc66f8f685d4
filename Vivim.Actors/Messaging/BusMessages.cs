using Vivim.Extensions;

namespace Vivim.Actors.Messaging;

/// <summary>Asks a worker's inbox to reply with <see cref="Located"/>.</summary>
internal sealed record Locate(string WorkerId);

/// <summary>A reply whose sender is the worker's inbox.</summary>
internal sealed record Located(string WorkerId);

/// <summary>The answer to a request that was not carried out.</summary>
internal sealed record RequestRefused(string CorrelationId, RequestFailure Failure, string Message);
