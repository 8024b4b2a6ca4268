using Redis.OM;
using Redis.OM.Aggregation;
using Redis.OM.Modeling;
using Redis.OM.Searching;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Redis.OM keeps a model with arrays and nested objects in JSON documents.</summary>
internal sealed class RedisOmJsonScenario(RedisConnectionProvider provider)
{
    private static readonly Guid Account = new("0f8fad5b-d9cb-469f-a165-70867728950e");

    private IRedisCollection<SampleCustomer> Customers => provider.RedisCollection<SampleCustomer>();

    public async Task UseAllAsync()
    {
        await CreateAsync();
        await SearchAsync();
        await ChangeAsync();
    }

    private static DateTime Year(int year) => new(year, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private static string Ids(IEnumerable<SampleCustomer> customers) => string.Concat(customers.Select(customer => customer.Id).Order());

    /// <summary>Inserts the documents first, and creates the index afterwards.</summary>
    private async Task CreateAsync()
    {
        SampleCustomer[] customers =
        [
            new()
            {
                Id = "a", Email = "ann.lee@example.com", Notes = "likes hiking boots", Since = Year(2019), Account = Account, Tags = ["new", "out-door"],
                Home = new() { City = "Berlin", Floor = 3, Place = new(13.4, 52.52) }, Orders = [new() { Item = "boots" }, new() { Item = "tent" }],
            },
            new()
            {
                Id = "b", Email = "bob@example.com", Notes = "hikes on Sundays", Since = Year(2021), IsActive = true, Tags = ["out-door"],
                Home = new() { City = "Potsdam", Floor = 0, Place = new(13.06, 52.4) }, Orders = [new() { Item = "tent" }],
            },
            new()
            {
                Id = "c",
                Email = "cleo@example.org",
                Notes = "reads",
                Since = Year(2023),
                IsActive = true,
                Home = new() { City = "Berlin", Floor = 7, Place = new(13.3, 52.45) },
            },
            new() { Id = "d", Email = "dan@example.org", Since = Year(2024), Tags = ["new"] },
        ];
        foreach (SampleCustomer customer in customers)
        {
            await Customers.InsertAsync(customer);
        }

        Assert.True(await provider.Connection.CreateIndexAsync(typeof(SampleCustomer)));
        Assert.False(await provider.Connection.CreateIndexAsync(typeof(SampleCustomer)));
    }

    private async Task SearchAsync()
    {
        Assert.Equal(4, await Customers.CountAsync());
        Assert.Equal("a", Ids(Customers.Where(customer => customer.Email == "ann.lee@example.com")));
        Guid account = Account;
        Assert.Equal("a", Ids(Customers.Where(customer => customer.Account == account)));
        Assert.Equal("ab", Ids(Customers.Where(customer => customer.Notes!.Contains("hike"))));
        Assert.Equal("bc", Ids(Customers.Where(customer => customer.IsActive)));
        DateTime since = Year(2022);
        Assert.Equal("cd", Ids(Customers.Where(customer => customer.Since > since)));
        Assert.Equal("ab", Ids(Customers.Where(customer => customer.Tags.Contains("out-door"))));
        Assert.Equal("c", Ids(Customers.Where(customer => customer.Home!.City == "Berlin" && customer.Home.Floor > 3)));
        Assert.Equal("ac", Ids(Customers.GeoFilter(customer => customer.Home!.Place, 13.4, 52.5, 15, GeoLocDistanceUnit.Kilometers)));
        Assert.Equal("ab", Ids(Customers.Where(customer => customer.Orders.Any(order => order.Item == "tent"))));
        Assert.Equal(
            ["cleo@example.org", "bob@example.com"],
            Customers.OrderByDescending(customer => customer.Since).Skip(1).Take(2).Select(customer => customer.Email).ToList());

        List<AggregationResult<SampleCustomer>> cities = await provider.AggregationSet<SampleCustomer>()
            .GroupBy(row => row.RecordShell!.Home!.City).Average(row => row.RecordShell!.Home!.Floor).OrderByDescending(row => row["Home_City"]).Take(2)
            .ToListAsync();
        Assert.Equal([("Potsdam", 0), ("Berlin", 5)], cities.Select(row => (row["Home_City"].ToString(), (int)row["Home_Floor_AVG"])));
    }

    private async Task ChangeAsync()
    {
        // Redis.OM saves an update with a Lua script that writes each changed path.
        IRedisCollection<SampleCustomer> customers = Customers;
        SampleCustomer ann = await customers.FirstAsync(customer => customer.Email == "ann.lee@example.com");
        ann.Tags.Remove("new");
        ann.Tags.Add("loyal");
        ann.Home!.City = "Paris";
        await customers.SaveAsync();
        Assert.Equal("d", Ids(Customers.Where(customer => customer.Tags.Contains("new"))));
        Assert.Equal("a", Ids(Customers.Where(customer => customer.Tags.Contains("loyal") && customer.Home!.City == "Paris")));

        Assert.True(await provider.Connection.DropIndexAsync(typeof(SampleCustomer)));
        Assert.Equal(["boots", "tent"], (await Customers.FindByIdAsync("a"))!.Orders.Select(order => order.Item));
        Assert.True(await provider.Connection.CreateIndexAsync(typeof(SampleCustomer)));
        Assert.True(provider.Connection.DropIndexAndAssociatedRecords(typeof(SampleCustomer)));
        Assert.Null(await Customers.FindByIdAsync("a"));
    }

    [Document(StorageType = StorageType.Json, IndexName = "om-customers", Prefixes = ["om-customer"])]
    public sealed class SampleCustomer
    {
        [RedisIdField]
        public string Id { get; set; } = "";

        [Indexed]
        public string Email { get; set; } = "";

        [Searchable]
        public string? Notes { get; set; }

        [Indexed(Sortable = true)]
        public DateTime Since { get; set; }

        [Indexed]
        public Guid Account { get; set; }

        [Indexed]
        public bool IsActive { get; set; }

        [Indexed]
        public List<string> Tags { get; set; } = [];

        [Indexed(CascadeDepth = 1)]
        public SampleCustomerAddress? Home { get; set; }

        [Indexed(JsonPath = "$.Item")]
        public List<SampleCustomerOrder> Orders { get; set; } = [];
    }

    public sealed class SampleCustomerAddress
    {
        [Indexed]
        public string City { get; set; } = "";

        [Indexed]
        public int Floor { get; set; }

        [Indexed]
        public GeoLoc? Place { get; set; }
    }

    public sealed class SampleCustomerOrder
    {
        [Indexed]
        public string Item { get; set; } = "";
    }
}
